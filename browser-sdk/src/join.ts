import { type Cell, merge } from './cell.ts';
import { COUNTER, FIELDS, OR, VALUE } from './cell-form.ts';
import { deleteDelta, isTouch, wholeOf } from './delta.ts';
import { compareStamps } from './stamp.ts';

const KINDS: { readonly [K in Cell['kind']]: number } = {
  value: VALUE,
  fields: FIELDS,
  or: OR,
  counter: COUNTER,
};

const NOTHING = deleteDelta('fields', { ms: 0, counter: 0, writer: '0' });

/**
 * What two replicas have of one key, of which one may have nothing. Servers that were split may have made it as two kinds: of these the one with
 * the lower number wins whole, everywhere. Gives `a` itself when `b` adds nothing.
 */
export function join(a: Cell | undefined, b: Cell): Cell {
  if (!a) return b;
  if (a.kind === b.kind) return merge(a, b);
  return KINDS[a.kind] < KINDS[b.kind] ? a : b;
}

/**
 * The same for what no server has taken yet. Of an object and another value of one key the later stays in the end: the server refuses the
 * one, or has the other sent again as a value.
 */
export function overlay(cell: Cell | undefined, delta: Cell): Cell {
  if (touchesNothing(cell, delta)) return cell ?? NOTHING;
  if (!cell || cell.kind === delta.kind) return join(cell, delta);
  return join(wholeOf(cell) ?? cell, wholeOf(delta) ?? delta);
}

/** Whether it is the touch of an object that is not there, or an earlier one is: without its fields it would show as an empty one. */
export function touchesNothing(cell: Cell | undefined, delta: Cell): boolean {
  if (delta.kind !== 'fields' || !delta.base || delta.names.length || !isTouch(delta)) return false;
  const base = cell?.kind === 'fields' && cell.base;
  return !base || compareStamps(base.stamp, delta.base.stamp) < 0;
}
