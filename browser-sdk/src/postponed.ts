import { backOffMs } from './connection.ts';
import type { OutboxState, PendingOp } from './outbox.ts';
import { sharesOf } from './shares.ts';
import { nameOf } from './stamp.ts';

const REPEAT_LEAST_MS = 1_000;
const REPEAT_MOST_MS = 15_000;

/** At least 1 s, at most 2 s, that doubled by every attempt up to 15 s. `random` is in [0, 1). */
export function repeatMs(attempt: number, random: number): number {
  const mostMs = Math.min(REPEAT_MOST_MS, 2 * REPEAT_LEAST_MS * 2 ** attempt);
  return REPEAT_LEAST_MS + random * (mostMs - REPEAT_LEAST_MS);
}

/** Operations that are not to be sent yet: until a back-off is over, or an answer to others has come. */
export class Postponed {
  readonly #outbox: OutboxState;
  readonly #flush: () => void;
  readonly #timers: Set<ReturnType<typeof setTimeout>> = new Set();
  /** Of shares of which something else is on its way. */
  readonly #held: Set<PendingOp> = new Set();

  constructor(outbox: OutboxState, flush: () => void) {
    this.#outbox = outbox;
    this.#flush = flush;
  }

  /** Has what one acknowledgement did not take sent again: together, or a node that asks for relief would get a frame for each. */
  backOff(ops: readonly PendingOp[]): void {
    for (const op of ops) op.backsOff = false;
    this.#wait(ops, 'postponed', backOffMs);
  }

  /** Has what one acknowledgement took below the level wanted sent again, to learn whether that is reached now. */
  repeat(ops: readonly PendingOp[]): void {
    this.#wait(ops, 'accepted', repeatMs);
  }

  /** Keeps back what was counted until nothing else of its share is on its way. */
  hold(op: PendingOp): void {
    this.#outbox.hold(op, 'postponed');
    this.#held.add(op);
  }

  /** Called when answers have come. */
  release(): void {
    if (this.#held.size === 0) return;
    const coming = sharesOf(
      this.#outbox.all(),
      (op) => op.mayBeTaken && op.state !== 'accepted' && !this.#held.has(op),
    );
    const free = [...this.#held].filter(
      (op) => op.state !== 'postponed' || !coming.has(nameOf(op.stamp)),
    );
    for (const op of free) this.#held.delete(op);
    this.backOff(free.filter((op) => op.state === 'postponed'));
  }

  #wait(ops: readonly PendingOp[], state: 'postponed' | 'accepted', ms: typeof repeatMs): void {
    if (ops.length === 0) return;
    let attempt = 0;
    for (const op of ops) {
      this.#outbox.hold(op, state);
      op.waitsWith = ops;
      attempt = Math.max(attempt, op.attempts++);
    }
    const timer = setTimeout(
      () => {
        this.#timers.delete(timer);
        // One may have been sent since, or wait anew: if both waits counted, each would go on to have it sent again.
        for (const op of ops)
          if (op.state === state && op.waitsWith === ops) this.#outbox.ready(op);
        this.#flush();
      },
      ms(attempt, Math.random()),
    );
    this.#timers.add(timer);
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
  }
}
