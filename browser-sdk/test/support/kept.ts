import type { LiveMap } from '../../src/api.ts';
import type { Cell } from '../../src/cell.ts';
import { encodeCanonical } from '../../src/cell-writer.ts';
import { FOREVER } from '../../src/life.ts';
import { partitionOf } from '../../src/partition.ts';
import type { StoredOp } from '../../src/store.ts';
import { valueCell } from '../../src/value-cell.ts';
import { openOfflineTab } from './clients.ts';

/* What the tabs of one browser write and keep. */

/** Another key of the same partition. */
export function keyBeside(key: string): string {
  for (let i = 0; ; i++) if (partitionOf(`${i}`) === partitionOf(key)) return `${i}`;
}

export const OF_ANOTHER: Cell = valueCell({ ms: 1, counter: 0, writer: 'other' }, 1, FOREVER);

export function writeOfAnother(key: string, id: number): StoredOp {
  const cell = encodeCanonical(key, OF_ANOTHER);
  return { writer: 'other', id, map: 'numbers', key, cell, at: 1 };
}

/** Those that a map of a tab has once it is loaded. */
export async function keysIn(map: LiveMap<unknown>): Promise<string[]> {
  await map.loaded;
  return Array.from(map.entries(), ([key]) => key).sort();
}

/** Those of `numbers` for a page that is loaded offline. */
export function keptKeys(): Promise<string[]> {
  return keysIn(openOfflineTab().getMap('numbers'));
}

export interface City {
  name: string;
  size?: number;
}
