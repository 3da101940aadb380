import type { Unsubscribe } from './api.ts';

/** Those who want to be told of something. */
export class Listeners<T> {
  readonly #listeners: Set<(event: T) => void> = new Set();

  get size(): number {
    return this.#listeners.size;
  }

  /** Each call is a subscription of its own, also of one function. */
  subscribe(tell: (event: T) => void): Unsubscribe {
    const listener = (event: T): void => tell(event);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** What one throws neither stops the others nor goes unseen. Who is gone by then is not called. */
  tell(event: T): void {
    for (const listener of [...this.#listeners]) {
      if (!this.#listeners.has(listener)) continue;
      try {
        listener(event);
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
