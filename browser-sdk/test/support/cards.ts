import type { Cell } from '../../src/cell.ts';
import { setDelta, updateDelta } from '../../src/delta.ts';
import { FOREVER } from '../../src/life.ts';
import { DEFAULT_LIMITS } from '../../src/limits.ts';
import type { Stamp } from '../../src/stamp.ts';

/* The cards of a board, as somebody else writes them. */

export type Card = {
  readonly list: string;
  readonly text: string;
};

export const MILK: Card = { list: 'todo', text: 'milk' };
export const DONE: Card = { ...MILK, list: 'done' };

export const stampAt = (ms: number): Stamp => ({ ms, counter: 0, writer: 'other' });
export const set = (ms: number, card: Partial<Card>): Cell =>
  setDelta(card, stampAt(ms), FOREVER, DEFAULT_LIMITS);
export const update = (ms: number, fields: Partial<Card>): Cell =>
  updateDelta(fields, stampAt(ms), DEFAULT_LIMITS);
