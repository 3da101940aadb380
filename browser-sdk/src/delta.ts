import { type Cell, isVisible, lifeOf } from './cell.ts';
import {
  type CounterCell,
  counted,
  counterCell,
  SHARE_MS,
  type Share,
  ZERO,
} from './counter-cell.ts';
import { invalidValue, TopGunError, tooLarge } from './error.ts';
import { fieldsCell, objectOf } from './fields-cell.ts';
import { FOREVER, type Life } from './life.ts';
import { isKey, type Limits } from './limits.ts';
import { identityOf, type OrCell, orCell } from './or-cell.ts';
import { COUNTER_MAX, compareStamps, type Stamp } from './stamp.ts';
import { compareText } from './text.ts';
import { isPlainObject, normalize, type Value } from './value.ts';
import { type ValueCell, valueCell } from './value-cell.ts';
import { encodeValue } from './value-order.ts';

/** A delta that the server has not confirmed. */
export interface PendingDelta {
  readonly cell: Cell;
  /** Of an operation that this client is to send; else 0, or none. */
  readonly id?: number;
  readonly isQuiet?: boolean;
  /** What it adds to its share of a counter. */
  readonly by?: number;
  /** Another page has made it. */
  readonly isAdopted?: boolean;
  /** Some node has it. */
  readonly isTaken?: boolean;
  /** That node has a write of somebody else that outdoes all or some of it. */
  readonly isOverruled?: boolean | undefined;
}

/*
 * What an application's calls become: deltas. Everything here throws a `TopGunError` for input that
 * the server would refuse.
 */

/**
 * A whole entry: fields for a plain object, else a value. Fields that are `undefined` are left out. Where the key holds a value, or
 * did, an object is a value too: kinds go only one way.
 */
export function setDelta(
  input: unknown,
  stamp: Stamp,
  life: Life,
  limits: Limits,
  before?: Cell,
): Cell {
  if (!isPlainObject(input)) return valueCell(stamp, checked(input, limits), life);
  const fields = fieldsOf(input, limits).filter(([, value]) => value !== undefined);
  if (before?.kind === 'value') {
    return valueCell(stamp, checked(Object.fromEntries(fields), limits), life);
  }
  const base = { stamp, present: true, life };
  return fieldsCell(base, fields.map(nameOf), fields.map(contentOf), null);
}

/** Whether a delta only prolongs the life of what was set before. */
export function isTouch(delta: Cell): boolean {
  return lifeOf(delta).touchedMs > stampOfDelta(delta, '').ms;
}

/** What sets or removes a whole object, as a value: for a key that has held something else; null if it does neither, as a touch. */
export function wholeOf(cell: Cell): ValueCell | null {
  if (cell.kind !== 'fields' || !cell.base || isTouch(cell)) return null;
  const { stamp, present, life } = cell.base;
  return valueCell(stamp, present ? objectOf(cell) : undefined, life);
}

/** Some fields of an entry; `undefined` removes one. */
export function updateDelta(input: unknown, stamp: Stamp, limits: Limits): Cell {
  const fields = changedFields(input, limits);
  const stamps = fields.map(() => stamp);
  return fieldsCell(null, fields.map(nameOf), fields.map(contentOf), stamps);
}

/** The same for an object that is a value, which changes as a whole; null if there is none now, which a stamp may be ahead of. */
export function rewriteDelta(
  before: ValueCell,
  input: unknown,
  stamp: Stamp,
  limits: Limits,
  nowMs: number,
): Cell | null {
  const fields = changedFields(input, limits);
  if (!isVisible(before, nowMs)) return null;
  if (!isPlainObject(before.value)) {
    throw new TopGunError('KIND_MISMATCH', 'only an object has fields to update');
  }
  const whole = { ...before.value, ...Object.fromEntries(fields) };
  return setDelta(whole, stamp, before.life, limits, before);
}

function changedFields(input: unknown, limits: Limits): Field[] {
  if (!isPlainObject(input)) throw invalidValue('only an object has fields to update');
  const fields = fieldsOf(input, limits);
  if (fields.length === 0) throw invalidValue('no fields to update');
  return fields;
}

/** A tombstone of the kind that is there. */
export function deleteDelta(kind: Cell['kind'] | undefined, stamp: Stamp): Cell {
  if (kind === 'value') return valueCell(stamp, undefined, FOREVER);
  return fieldsCell({ stamp, present: false, life: FOREVER }, [], [], null);
}

export function addDelta(input: unknown, stamp: Stamp, limits: Limits): OrCell {
  return orCell([{ stamp, value: checked(input, limits), removedMs: 0 }]);
}

/**
 * Removes the tags of a cell that hold an equal value; null if there are none. A tag that its writer
 * made later, while the remove waited for the cell to be loaded, is not among what it had seen.
 */
export function removeDelta(
  cell: OrCell | undefined,
  input: unknown,
  stamp: Stamp,
  limits: Limits,
): OrCell | null {
  const wanted = identityOf(checked(input, limits));
  const tags = (cell?.tags ?? []).filter(
    (tag) =>
      identityOf(tag.value) === wanted &&
      !(tag.stamp.writer === stamp.writer && compareStamps(tag.stamp, stamp) > 0),
  );
  if (tags.length === 0) return null;
  return orCell(tags.map((tag) => ({ stamp: tag.stamp, value: undefined, removedMs: stamp.ms })));
}

/** A writer's clock and others' may differ by less than this, so it begins another share so much earlier. */
const SHARE_MARGIN_MS = 3_600_000;

/** What this writer has counted, `by` included: goes on with the share of its `last` addition while that is young. */
export function countDelta(
  cell: Cell | undefined,
  last: Cell | undefined,
  by: number,
  stamp: Stamp,
  limits: Limits,
): CounterCell {
  if (!Number.isSafeInteger(by) || by === 0)
    throw invalidValue('to count takes an integer other than 0');
  const own = sharesIn(last).find((it) => it.stamp.ms > stamp.ms - (SHARE_MS - SHARE_MARGIN_MS));
  if (!own && sharesIn(cell).length >= limits.sharesMax) {
    throw new TopGunError('TOO_MANY_FIELDS', 'too many have counted here');
  }
  const share = counted(own ?? { stamp, ...ZERO }, by);
  if (Math.max(share.plus, share.minus) > Number.MAX_SAFE_INTEGER)
    throw invalidValue('2^53 is too far');
  return counterCell(null, [share]);
}

function sharesIn(cell: Cell | undefined): readonly Share[] {
  return cell?.kind === 'counter' ? cell.shares : [];
}

/** Touches an entry, also one that has gone idle meanwhile; null if there is none that can. */
export function touchDelta(cell: Cell | undefined, nowMs: number): Cell | null {
  if (!cell) return null;
  const { expiresMs, idleMs, touchedMs } = lifeOf(cell);
  const isExpired = expiresMs !== 0 && nowMs >= expiresMs;
  if (idleMs === 0 || nowMs <= touchedMs || isExpired || !isVisible(cell, touchedMs)) return null;
  const life = { expiresMs, idleMs, touchedMs: nowMs };
  if (cell.kind === 'value') return valueCell(cell, cell.value, life);
  if (cell.kind !== 'fields' || !cell.base) return null;
  return fieldsCell({ ...cell.base, life }, [], [], null);
}

/**
 * The stamp under which a delta was made, read from the delta. A remove does not hold its own: it is
 * taken to be the last of its millisecond, behind the adds that it names.
 */
export function stampOfDelta(cell: Cell, writer: string): Stamp {
  if (cell.kind === 'value') return cell;
  if (cell.kind === 'fields') return (cell.base?.stamp ?? cell.stamps?.[0]) as Stamp;
  if (cell.kind === 'counter') return (cell.shares[0] as Share).stamp;
  const [tag] = cell.tags;
  return tag?.value === undefined
    ? { ms: tag?.removedMs ?? 0, counter: COUNTER_MAX, writer }
    : tag.stamp;
}

type Field = readonly [name: string, value: Value | undefined];

const nameOf = (field: Field): string => field[0];
const contentOf = (field: Field): Value | undefined => field[1];

function fieldsOf(input: { readonly [name: string]: unknown }, limits: Limits): Field[] {
  const fields = Object.keys(input).map((name): Field => {
    if (!isKey(name, limits.keyBytesMax)) throw invalidValue('a field name out of bounds');
    const value = input[name];
    return [name, value === undefined ? undefined : checked(value, limits)];
  });
  if (fields.length > limits.fieldsMax) throw new TopGunError('TOO_MANY_FIELDS', 'too many fields');
  return fields.sort((a, b) => compareText(a[0], b[0]));
}

function checked(input: unknown, limits: Limits): Value {
  const value = normalize(input, limits.depthMax);
  if (mayExceed(value, limits.valueBytesMax) && encodeValue(value).length > limits.valueBytesMax) {
    throw tooLarge(limits.valueBytesMax);
  }
  return value;
}

/** Whether it has to be encoded to know: three bytes for each of a text's units, and the head, are the most. */
function mayExceed(value: Value, bytesMax: number): boolean {
  return typeof value === 'string' ? value.length * 3 + 9 > bytesMax : typeof value === 'object';
}
