import type { Replica } from './replica.ts';

/** A timer stands still while its machine sleeps. */
const TIMER_MAX_MS = 15_000;
/** Entries that end within so long are told together: each time all that have an end are looked at. */
const STEP_MS = 100;

/** Tells listeners what happened: once for everything that one frame or one turn of the application did. */
export class Notices {
  readonly #now: () => number;
  readonly #replicas: () => Iterable<Replica>;
  readonly #notifyOutbox: () => void;
  readonly #touched: Set<Replica> = new Set();
  #isOutboxTouched = false;
  #isComing = false;
  #isClosed = false;
  #expiryTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(now: () => number, replicas: () => Iterable<Replica>, notifyOutbox: () => void) {
    this.#now = now;
    this.#replicas = replicas;
    this.#notifyOutbox = notifyOutbox;
  }

  touch(replica: Replica): void {
    this.#touched.add(replica);
    this.review();
  }

  touchOutbox(): void {
    this.#isOutboxTouched = true;
    this.review();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#expiryTimer);
  }

  /** Also for when the clock was corrected: what goes by itself may do so sooner or later, or be there again. */
  review(): void {
    if (this.#isComing) return;
    this.#isComing = true;
    queueMicrotask(() => this.#tell());
  }

  #tell(): void {
    this.#isComing = false;
    const touched = [...this.#touched];
    this.#touched.clear();
    for (const replica of touched) replica.notify();
    this.#awaitExpiry();
    if (!this.#isOutboxTouched) return;
    this.#isOutboxTouched = false;
    this.#notifyOutbox();
  }

  #awaitExpiry(): void {
    clearTimeout(this.#expiryTimer);
    if (this.#isClosed) return;
    let next = Infinity;
    for (const replica of this.#replicas()) next = Math.min(replica.nextExpiryMs, next);
    if (next === Infinity) return;
    const inMs = Math.min(
      TIMER_MAX_MS,
      Math.max(0, Math.ceil(next / STEP_MS) * STEP_MS - this.#now()),
    );
    this.#expiryTimer = setTimeout(() => {
      for (const replica of this.#replicas()) replica.expire();
      this.#awaitExpiry();
    }, inMs);
  }
}
