import { compareStamps, type Stamp } from './stamp.ts';

interface Stamped {
  readonly stamp: Stamp;
}

/**
 * Two lists by stamp as one; of what has a stamp in both, what `join` makes of it. Gives `a` itself when `b` adds nothing. What comes
 * is mostly one for tens of thousands, which are copied then, but not looked at.
 */
export function mergeByStamp<T extends Stamped>(
  a: readonly T[],
  b: readonly T[],
  join: (a: T, b: T) => T,
): readonly T[] {
  let changed: T[] | undefined;
  const added: T[] = [];
  let at = 0;
  for (const item of b) {
    at = placeOf(item, a, at);
    const own = a[at];
    if (!own || byStamp(own, item)) added.push(item);
    else {
      const joined = join(own, item);
      if (joined !== own) {
        changed ??= a.slice();
        changed[at] = joined;
      }
      at++;
    }
  }
  const kept = changed ?? a;
  if (!added[0]) return kept;
  at = placeOf(added[0], a, 0);
  if (at === a.length) return kept.concat(added);
  return kept.slice(0, at).concat(kept.slice(at).concat(added).sort(byStamp));
}

/** Of the first from some index on that is not earlier, by binary search. Where lists are alike it is the very next. */
function placeOf(item: Stamped, list: readonly Stamped[], from: number): number {
  let low = from;
  for (let middle = from, high = list.length; low < high; middle = (low + high) >> 1) {
    if (byStamp(list[middle] as Stamped, item) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function byStamp(a: Stamped, b: Stamped): number {
  return compareStamps(a.stamp, b.stamp);
}

type Items = readonly unknown[] | Uint8Array;

export function areSame(a: Items, b: Items): boolean {
  // Bytes have the same `every`.
  const items = a as readonly unknown[];
  return a === b || (a.length === b.length && items.every((item, i) => Object.is(item, b[i])));
}
