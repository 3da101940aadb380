import { partitionOf } from '../../src/partition.ts';

/* What tabs write and open under faults. It is known to the pages and to who drives them. */

export const LISTS: readonly string[] = ['todo', 'doing', 'done'];

/** A map, or with a list that selection of `cards`. */
export interface View {
  readonly map: 'cards' | 'tags' | 'counts';
  readonly list?: string;
}

export const MAPS: readonly View[] = [{ map: 'cards' }, { map: 'tags' }, { map: 'counts' }];
export const VIEWS: readonly View[] = [
  ...MAPS,
  ...LISTS.map((list): View => ({ map: 'cards', list })),
];

export type Card = Readonly<Record<string, string | number>>;

/** Cards that are never set anew or removed. Each tab has a field in them, which it only raises. */
export const LASTING: readonly string[] = crowded('lasting', 8);
/** Of cards that come and go, of sets and of counters. */
export const KEYS: readonly string[] = crowded('key', 4);
/** Cards that are seldom moved. They make a partition large enough for chunks, buckets and indexes. */
export const CROWD: readonly string[] = crowded('crowd', 300);

/** Keys of two partitions, so that what happens to one entry concerns the position and the repair of others. */
function crowded(prefix: string, count: number): string[] {
  const keys: string[] = [];
  for (let i = 0; keys.length < count; i++) {
    if (partitionOf(`${prefix}-${i}`) === keys.length % 2) keys.push(`${prefix}-${i}`);
  }
  return keys;
}

export type Op =
  | { readonly type: 'set' | 'update'; readonly key: string; readonly card: Card }
  | { readonly type: 'delete'; readonly key: string }
  | { readonly type: 'add' | 'remove'; readonly key: string; readonly member: string }
  | { readonly type: 'count'; readonly key: string; readonly by: number };

/** The entries of a view by their keys. */
export type Entries = Readonly<Record<string, unknown>>;

export function nameOf({ map, list }: View): string {
  return list === undefined ? map : `${map} in ${list}`;
}

export function mapOf({ type }: Op): View['map'] {
  if (type === 'count') return 'counts';
  return type === 'add' || type === 'remove' ? 'tags' : 'cards';
}
