import type { Cell } from './cell.ts';
import { Expiries } from './expiries.ts';
import { join } from './join.ts';
import { partitionOf } from './partition.ts';
import { LAG_MS_MAX, SHOWN_FOR_MS } from './receding.ts';

interface Taken {
  readonly cell: Cell;
  /** Without the first write, which goes in its time: or who writes on would be shown for good what others have removed. */
  readonly later: Cell | undefined;
  readonly partition: number;
  /** Of the last write, by `performance.now()`: the wall clock may turn out to be hours ahead. */
  readonly atMs: number;
  /** Some of it has lost against another writer. */
  readonly isOverruled: boolean | undefined;
}

/**
 * Of a selection: what the server has taken and may not have told of. What others have changed may have the last word, and of that it
 * tells nothing if the entry is not selected then: merged as confirmed, it would stay.
 */
export class Untold {
  /** Partitions that were saved with some of it, and so without a position. */
  readonly keptIn: Set<number> = new Set();
  readonly #cells: Map<string, Taken> = new Map();
  readonly #ends: Expiries = new Expiries();

  /** How soon `take` may have something to give, but not later than it has. */
  get nextInMs(): number {
    const nowMs = performance.now();
    return this.#ends.nextMs(nowMs) - nowMs;
  }

  get(key: string): Cell | undefined {
    return this.#cells.get(key)?.cell;
  }

  /** What there is of a key if some of that has lost. */
  overruled(key: string): Cell | undefined {
    const taken = this.#cells.get(key);
    return taken?.isOverruled ? taken.cell : undefined;
  }

  /** Keys and cells of a partition. */
  in(partition: number): [string, Cell][] {
    const all = [...this.#cells].filter(([, it]) => it.partition === partition);
    return all.map(([key, { cell }]) => [key, cell]);
  }

  add(key: string, cell: Cell, isOverruled?: boolean): void {
    const nowMs = performance.now();
    const before = this.#cells.get(key);
    this.#cells.set(key, {
      cell: join(before?.cell, cell),
      later: before && join(before.later, cell),
      partition: partitionOf(key),
      atMs: nowMs,
      isOverruled,
    });
    if (!before) this.#ends.set(key, nowMs + SHOWN_FOR_MS, nowMs);
  }

  /** The keys of which the server has had the time to tell, of which something is forgotten; none while it is away. */
  take(isAway: boolean, lags: boolean): string[] {
    const nowMs = performance.now();
    return this.#ends.take(nowMs).filter((key) => {
      const taken = this.#cells.get(key) as Taken;
      const { later, atMs } = taken;
      const stays = isAway || (lags && nowMs <= atMs + LAG_MS_MAX);
      const isOver = !stays && (!later || atMs + SHOWN_FOR_MS <= nowMs);
      this.#ends.set(key, isOver ? 0 : (stays ? nowMs : atMs) + SHOWN_FOR_MS, nowMs);
      if (isOver) this.#cells.delete(key);
      else if (later && !stays) this.#cells.set(key, { ...taken, cell: later, later: undefined });
      return !stays;
    });
  }
}
