/**
 * When the entries of a replica that go by themselves will do so, and when those did that have: if the clock turns
 * out to have been ahead, they are there again.
 */
export class Expiries {
  readonly #coming: Map<string, number> = new Map();
  readonly #over: Map<string, number> = new Map();
  /** Not later than the first that is coming. */
  #nextMs = Infinity;
  /** Not sooner than the last that is over. */
  #lastMs = 0;

  /** When `take` may have something to give, but not later than it has. */
  nextMs(nowMs: number): number {
    return this.#lastMs > nowMs ? nowMs : this.#nextMs;
  }

  /** Whether the entry is still to go. */
  has(key: string): boolean {
    return this.#coming.has(key);
  }

  /** `endMs` is 0 for an entry that does not go by itself. */
  set(key: string, endMs: number, nowMs: number): void {
    if (this.#coming.size > 0) this.#coming.delete(key);
    if (this.#over.size > 0) this.#over.delete(key);
    if (endMs > nowMs) {
      this.#coming.set(key, endMs);
      this.#nextMs = Math.min(endMs, this.#nextMs);
    } else if (endMs) {
      this.#over.set(key, endMs);
      this.#lastMs = Math.max(endMs, this.#lastMs);
    }
  }

  /** The keys whose time is over by now, and those whose time is not over after all; each is given once. */
  take(nowMs: number): string[] {
    const moved: [string, number][] = [];
    if (this.#nextMs <= nowMs) {
      this.#nextMs = Infinity;
      for (const [key, endMs] of this.#coming) {
        if (endMs <= nowMs) moved.push([key, endMs]);
        else this.#nextMs = Math.min(endMs, this.#nextMs);
      }
    }
    if (this.#lastMs > nowMs) {
      this.#lastMs = nowMs;
      for (const [key, endMs] of this.#over) if (endMs > nowMs) moved.push([key, endMs]);
    }
    for (const [key, endMs] of moved) this.set(key, endMs, nowMs);
    return moved.map(([key]) => key);
  }
}
