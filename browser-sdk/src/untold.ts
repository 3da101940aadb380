import type { Cell } from './cell.ts';
import { Expiries } from './expiries.ts';
import { join } from './join.ts';
import { partitionOf } from './partition.ts';
import { LAG_MS_MAX } from './receding.ts';

/** By then the server has told whether an entry is selected that this client wrote; if it is away, once it is back. */
const TOLD_WITHIN_MS = 10_000;

interface Taken {
  readonly cell: Cell;
  readonly partition: number;
  readonly atMs: number;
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

  /** When `take` may have something to give, but not later than it has. */
  nextMs(nowMs: number): number {
    return this.#ends.nextMs(nowMs);
  }

  get(key: string): Cell | undefined {
    return this.#cells.get(key)?.cell;
  }

  /** Keys and cells of a partition. */
  in(partition: number): [string, Cell][] {
    const all = [...this.#cells].filter(([, it]) => it.partition === partition);
    return all.map(([key, { cell }]) => [key, cell]);
  }

  add(key: string, cell: Cell, nowMs: number): void {
    this.#cells.set(key, {
      cell: join(this.get(key), cell),
      partition: partitionOf(key),
      atMs: nowMs,
    });
    this.#ends.set(key, nowMs + TOLD_WITHIN_MS, nowMs);
  }

  /** The keys of which the server has had the time to tell, which are forgotten; none while it is away. */
  take(nowMs: number, isAway: boolean, lags: boolean): string[] {
    return this.#ends.take(nowMs).filter((key) => {
      const { atMs } = this.#cells.get(key) as Taken;
      const stays = isAway || (lags && nowMs <= atMs + LAG_MS_MAX);
      this.#ends.set(key, stays ? nowMs + TOLD_WITHIN_MS : 0, nowMs);
      return !stays && this.#cells.delete(key);
    });
  }
}
