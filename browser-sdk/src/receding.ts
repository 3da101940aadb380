import type { Cell } from './cell.ts';
import type { PendingDelta } from './delta.ts';
import { join } from './join.ts';
import type { Replica } from './replica.ts';

/** Long enough for the replicas of a partition to bring each other up to date, and for a server to tell of a write. */
export const SHOWN_FOR_MS = 10_000;
/** So much longer while changes wait at the server, which they may for good. */
export const LAG_MS_MAX = 120_000;

interface Shown {
  readonly replica: Replica;
  readonly key: string;
  readonly delta: PendingDelta;
  readonly untilMs: number;
}

/**
 * What an application was shown and the replica that serves it now does not have (yet), as a write may have
 * reached two others of three. It is shown on for a while, so that nobody reads less than before.
 */
export class Receding {
  /** Changes wait at the server, and it may be among them. */
  lags = false;
  /** The oldest first. */
  readonly #shown: Set<Shown> = new Set();
  /** Set for as long as something is shown, also in a pause. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** Told before a confirmed cell is replaced by what a replica has that may be behind. */
  keep(
    replica: Replica,
    key: string,
    cell: Cell | undefined,
    by: Cell | undefined,
    frontierMs: number,
  ): void {
    if (!cell || (by && join(by, cell) === by) || mayBeForgotten(cell, frontierMs)) return;
    const delta = { cell };
    replica.addPending(key, delta);
    this.#shown.add({ replica, key, delta, untilMs: performance.now() + SHOWN_FOR_MS });
    this.#timer ??= setTimeout(() => this.#drop(), SHOWN_FOR_MS);
  }

  /** Nothing goes while no server could send it. */
  pause(): void {
    clearTimeout(this.#timer);
  }

  resume(): void {
    this.#timer &&= setTimeout(() => this.#drop(), SHOWN_FOR_MS);
  }

  #drop(): void {
    const nowMs = performance.now() - (this.lags ? LAG_MS_MAX : 0);
    for (const shown of this.#shown) {
      if (shown.untilMs > nowMs) break;
      this.#shown.delete(shown);
      shown.replica.removePending(shown.key, shown.delta, false);
    }
    const [next] = this.#shown;
    this.#timer =
      next && setTimeout(() => this.#drop(), Math.min(next.untilMs - nowMs, SHOWN_FOR_MS));
  }
}

/** Whether all of it is so old that a server may have removed and forgotten it. */
export function mayBeForgotten(cell: Cell, frontierMs: number): boolean {
  switch (cell.kind) {
    case 'value':
      return cell.ms <= frontierMs;
    case 'fields':
      return [...(cell.stamps ?? []), cell.base?.stamp].every(
        (stamp) => !stamp || stamp.ms <= frontierMs,
      );
    case 'or':
      return cell.tags.every(({ stamp, removedMs }) => Math.max(stamp.ms, removedMs) <= frontierMs);
    case 'counter':
      return false;
  }
}
