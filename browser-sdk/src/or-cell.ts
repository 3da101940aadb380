import type { Stamp } from './stamp.ts';
import { mergeByStamp } from './stamped.ts';
import type { Value } from './value.ts';
import { compareValues, encodeValue } from './value-order.ts';

/** One added value of an OR-Map, removed if it has no value. */
export interface Tag {
  readonly stamp: Stamp;
  readonly value: Value | undefined;
  /** 0 unless removed. */
  readonly removedMs: number;
}

/** The values under one key of an OR-Map. */
export interface OrCell {
  readonly kind: 'or';
  /** By stamp. */
  readonly tags: readonly Tag[];
  view: readonly Value[] | undefined;
}

export function orCell(tags: readonly Tag[]): OrCell {
  return { kind: 'or', tags, view: undefined };
}

export function mergeTags(a: OrCell, b: OrCell): OrCell {
  const tags = mergeByStamp(a.tags, b.tags, mergeTag);
  return tags === a.tags ? a : orCell(tags);
}

/** A tag that is removed in either state is removed, at the greater time. */
function mergeTag(a: Tag, b: Tag): Tag {
  if (a.value === undefined) return b.value === undefined && b.removedMs > a.removedMs ? b : a;
  return b.value === undefined || compareValues(b.value, a.value) > 0 ? b : a;
}

export function pruneTags(cell: OrCell, frontierMs: number): OrCell | null {
  const kept = cell.tags.filter(
    ({ value, stamp, removedMs }) =>
      value !== undefined || stamp.ms > frontierMs || removedMs > frontierMs,
  );
  if (kept.length === 0) return null;
  return kept.length === cell.tags.length ? cell : orCell(kept);
}

/** The values that an application sees, each once, oldest first; frozen, and always the same list. */
export function valuesOf(cell: OrCell): readonly Value[] {
  if (cell.view) return cell.view;
  const values: Map<string, Value> = new Map();
  for (const { value } of cell.tags) if (value !== undefined) values.set(identityOf(value), value);
  cell.view = Object.freeze([...values.values()]);
  return cell.view;
}

const ARGUMENTS_MAX = 4_096;
/** Each look at a set asks for those of all its objects. */
const identities: WeakMap<object, string> = new WeakMap();

/** What equal values have in common, and no others. No text that is a value has a lone surrogate. */
export function identityOf(value: Value | undefined): string {
  if (typeof value === 'string') return value;
  // V8 hashes numbers without a seed, so they may be chosen to share a hash.
  if (typeof value !== 'object' || value === null) return `\ud801${typeof value}${value}`;
  let identity = identities.get(value);
  if (!identity) {
    const bytes = encodeValue(value);
    identity = '\ud800';
    for (let at = 0; at < bytes.length; at += ARGUMENTS_MAX) {
      const units: ArrayLike<number> = bytes.subarray(at, at + ARGUMENTS_MAX);
      identity += String.fromCharCode.apply(null, units as number[]);
    }
    identities.set(value, identity);
  }
  return identity;
}
