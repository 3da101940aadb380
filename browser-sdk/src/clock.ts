import { COUNTER_MAX, type Stamp } from './stamp.ts';

/** An offset that exceeds a round trip by less may be of the network, or of a page that slept meanwhile, and the wall clock right. */
const SURE_MS = 1_000;

/** A hybrid logical clock (Kulkarni et al. 2014) on a wall clock that may be wrong. Its stamps strictly increase, but for `rewind`. */
export class HybridClock {
  readonly writer: string;
  readonly #wallMs: () => number;
  #offsetMs = 0;
  #onOffset: ((offsetMs: number) => void) | undefined;
  /** The server's clock less `performance.now()`, which nobody can set. */
  #monotonicOffsetMs = -Infinity;
  #postdatedMs = 0;
  #isRewound = false;
  #lowWaterMs = Infinity;
  #ms = 0;
  #counter = 0;
  #seenMs = 0;
  #seenCounter = 0;

  constructor(wallMs: () => number, writer: string) {
    this.#wallMs = wallMs;
    this.writer = writer;
  }

  /** What the server's clock is ahead of the wall clock. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** By how much all stamps have been moved that were given out until now. */
  get postdatedMs(): number {
    return this.#postdatedMs;
  }

  /** Whether it has gone back, ever. */
  get isRewound(): boolean {
    return this.#isRewound;
  }

  /** The least ms that was given out, as moved since; `Infinity` before the first. */
  get lowWaterMs(): number {
    return this.#lowWaterMs;
  }

  /** The greatest ms that was given out or seen. */
  get highWaterMs(): number {
    return this.#ms;
  }

  /** The greatest ms that a server has, behind which it never goes back. */
  get seenMs(): number {
    return this.#seenMs;
  }

  /** The corrected wall clock, which may be set while there is no contact: then at least what has passed since the last one counts. */
  nowMs(): number {
    const leastMs = performance.now() + this.#monotonicOffsetMs;
    return Math.round(Math.max(0, this.#wallMs() + this.#offsetMs, leastMs));
  }

  next(): Stamp {
    const now = this.nowMs();
    if (now > this.#ms) this.#advance(now, 0);
    else if (this.#counter === COUNTER_MAX) this.#advance(this.#ms + 1, 0);
    else this.#counter++;
    this.#lowWaterMs = Math.min(this.#lowWaterMs, this.#ms);
    return { ms: this.#ms, counter: this.#counter, writer: this.writer };
  }

  /** What is stamped after this is greater than what was seen, as the replicas hold it. */
  observe(ms: number, counter: number): void {
    if (ms > this.#seenMs || (ms === this.#seenMs && counter > this.#seenCounter)) {
      this.#seenMs = ms;
      this.#seenCounter = counter;
    }
    this.#advance(ms, counter);
  }

  /** Goes on behind the high-water mark of an earlier run. */
  resume(highWaterMs: number): void {
    this.#advance(highWaterMs, COUNTER_MAX);
  }

  /** Goes by an offset that was learned earlier, until the server contradicts it. Whenever that does, or confirms it promptly, `onOffset` gets what is sure, or 0. */
  assume(offsetMs: number, onOffset: (offsetMs: number) => void): void {
    this.#offsetMs = offsetMs;
    this.#onOffset = onOffset;
  }

  /**
   * Learns the server's time, as it was somewhere within the last `roundTripMs`. An offset that this
   * does not contradict stays: the clocks of two machines are nearer to each other than a slow network
   * can tell, and the order of their stamps must not depend on it. Another one is taken from the middle of
   * what is possible, but not from far within: the machine may have slept for hours since it asked.
   * Gives whether the offset changed.
   */
  correct(serverMs: number, roundTripMs: number): boolean {
    this.#monotonicOffsetMs = serverMs - performance.now();
    const errorMs = serverMs + roundTripMs / 2 - this.#wallMs() - this.#offsetMs;
    const isWrong = Math.abs(errorMs) > roundTripMs / 2 + 1;
    if (isWrong)
      this.#offsetMs += errorMs - Math.sign(errorMs) * Math.max(0, roundTripMs / 2 - SURE_MS);
    if (isWrong || roundTripMs < SURE_MS)
      this.#onOffset?.(Math.abs(this.#offsetMs) > roundTripMs + SURE_MS ? this.#offsetMs : 0);
    return isWrong;
  }

  /** The stamps given out so far were too early. The caller moves those that are in use, which no server may have. */
  postdate(byMs: number): void {
    this.#postdatedMs += byMs;
    this.#lowWaterMs += byMs;
    this.#advance(this.#ms + byMs, this.#counter);
  }

  /**
   * Goes back to what was observed, because what was given out since was too far in the future for
   * any replica to take. The caller observes the stamps that are still on their way.
   */
  rewind(): void {
    this.#isRewound = true;
    this.#ms = this.#seenMs;
    this.#counter = this.#seenCounter;
  }

  #advance(ms: number, counter: number): void {
    if (ms > this.#ms || (ms === this.#ms && counter > this.#counter)) {
      this.#ms = ms;
      this.#counter = counter;
    }
  }
}
