import {
  type CounterCell,
  counterCell,
  countOf,
  mergeCounters,
  pruneCounter,
} from './counter-cell.ts';
import {
  type Base,
  type FieldsCell,
  fieldsCell,
  mergeFields,
  objectOf,
  pruneFields,
} from './fields-cell.ts';
import { FOREVER, isOver, type Life } from './life.ts';
import { mergeTags, type OrCell, orCell, pruneTags, valuesOf } from './or-cell.ts';
import { compareStamps, MS_MAX, type Stamp } from './stamp.ts';
import { areSame, byStamp } from './stamped.ts';
import { UnreadFields } from './unread-fields.ts';
import type { Value } from './value.ts';
import { mergeValues, pruneValue, type ValueCell, valueCell } from './value-cell.ts';
import { compareValues } from './value-order.ts';

/*
 * The state-based delta CRDTs of PROTOCOL section 3: what all kinds have in common. Cells are never
 * changed once made.
 */

export type Cell = ValueCell | FieldsCell | OrCell | CounterCell;

/** Gives `a` itself when `b` adds nothing. Cells of different kinds never merge; callers check `kind` first. */
export function merge(a: Cell, b: Cell): Cell {
  if (a.kind === 'value') return mergeValues(a, b as ValueCell);
  if (a.kind === 'fields') return mergeFields(a, b as FieldsCell);
  if (a.kind === 'or') return mergeTags(a, b as OrCell);
  return mergeCounters(a, b as CounterCell);
}

/** Neither adds anything to the other. */
export function isSame(a: Cell, b: Cell): boolean {
  return a.kind === b.kind && merge(a, b) === a && merge(b, a) === b;
}

/**
 * The cell without what can no longer change anything once the frontier is there: the cell itself if
 * nothing goes, null if nothing is left.
 */
export function prune(cell: Cell, frontierMs: number): Cell | null {
  switch (cell.kind) {
    case 'value':
      return pruneValue(cell, frontierMs);
    case 'fields':
      return pruneFields(cell, frontierMs);
    case 'or':
      return pruneTags(cell, frontierMs);
    case 'counter':
      return pruneCounter(cell, frontierMs);
  }
}

export function lifeOf(cell: Cell): Life {
  if (cell.kind === 'value') return cell.life;
  if (cell.kind !== 'fields' || cell instanceof UnreadFields) return FOREVER;
  return cell.base?.life ?? FOREVER;
}

/** What an application sees in a cell, frozen; `undefined` if the key reads as absent. */
export function viewOf(cell: Cell, nowMs: number): Value | undefined {
  if (cell instanceof UnreadFields) return cell.object();
  if (!isVisible(cell, nowMs)) return undefined;
  switch (cell.kind) {
    case 'value':
      return cell.value;
    case 'fields':
      return objectOf(cell);
    case 'or':
      return valuesOf(cell);
    case 'counter':
      return countOf(cell);
  }
}

/** A value that can be seen and does not go by itself, as most are. */
export function isLasting(cell: Cell | undefined): cell is ValueCell {
  return cell?.kind === 'value' && cell.value !== undefined && cell.life === FOREVER;
}

export function isVisible(cell: Cell, nowMs: number): boolean {
  switch (cell.kind) {
    case 'value':
      return cell.value !== undefined && !isOver(cell.life, nowMs);
    case 'fields':
      return !!cell.base?.present && !isOver(cell.base.life, nowMs);
    case 'or':
      return cell.tags.some((tag) => tag.value !== undefined);
    case 'counter':
      return true;
  }
}

/**
 * Whether what an application sees of a key is the same before and after, as when the entry was touched or
 * the frontier went by. Both can be seen. Then they share their view.
 */
export function isSameView(before: Cell, after: Cell): boolean {
  if (before.kind === 'value' && after.kind === 'value') {
    // A replica that makes a value of an object keeps the stamp.
    return !(compareStamps(before, after) || compareValues(before.value, after.value));
  }
  if (before.kind === 'fields' && after.kind === 'fields') {
    if (!areSame(before.names, after.names) || !areSame(before.values, after.values)) return false;
    after.view = before.view;
    return true;
  }
  if (before.kind === 'or' && after.kind === 'or') {
    if (!areSame(valuesOf(before), valuesOf(after))) return false;
    after.view = before.view;
    return true;
  }
  return (
    before.kind === 'counter' && after.kind === 'counter' && countOf(before) === countOf(after)
  );
}

/**
 * The same delta with its stamps put through `change`, and its removals and touches through `changeMs`.
 * An expiry that is later than its stamp keeps its distance to it.
 */
export function restamp(
  cell: Cell,
  change: (stamp: Stamp) => Stamp,
  changeMs: (ms: number) => number,
): Cell {
  switch (cell.kind) {
    case 'value': {
      const stamp = change(cell);
      return valueCell(stamp, cell.value, movedLife(cell.life, cell, stamp, changeMs));
    }
    case 'fields': {
      const base = cell.base && restampBase(cell.base, change, changeMs);
      return fieldsCell(base, cell.names, cell.values, cell.stamps?.map(change) ?? null);
    }
    case 'or':
      return orCell(
        cell.tags
          .map((tag) => ({
            ...tag,
            stamp: change(tag.stamp),
            removedMs: tag.removedMs && changeMs(tag.removedMs),
          }))
          .sort(byStamp),
      );
    case 'counter':
      return counterCell(
        cell.folded,
        cell.shares.map((share) => ({ ...share, stamp: change(share.stamp) })).sort(byStamp),
      );
  }
}

function restampBase(
  base: Base,
  change: (stamp: Stamp) => Stamp,
  changeMs: (ms: number) => number,
): Base {
  const stamp = change(base.stamp);
  return { ...base, stamp, life: movedLife(base.life, base.stamp, stamp, changeMs) };
}

function movedLife(life: Life, from: Stamp, to: Stamp, changeMs: (ms: number) => number): Life {
  if (life === FOREVER) return life;
  const { expiresMs, idleMs, touchedMs } = life;
  return {
    // An end before its stamp was taken over by an update: moved back, it would remove the entry.
    expiresMs: expiresMs > from.ms ? Math.min(MS_MAX, expiresMs + to.ms - from.ms) : expiresMs,
    idleMs,
    touchedMs: idleMs && changeMs(touchedMs),
  };
}
