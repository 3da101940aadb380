import type { LocalResult } from './api.ts';
import { rejectionOf, storageFailed, type TopGunError } from './error.ts';
import type { PendingOp } from './outbox.ts';
import type { Store } from './store.ts';
import { storedOf } from './stored-op.ts';

/** For what could not be stored, if nothing else is written; twice as long each time, as a store that hangs keeps all tries. */
const RETRY_MS = 10_000;
const RETRY_MAX_MS = 3_600_000;

/** What a `Saver` asks and tells. */
export interface SaverListener {
  /** Whether the operation is still to be kept. */
  readonly isPending: (op: PendingOp) => boolean;
  /** The operations are stored as they are now, or could not be. */
  readonly onSaved: (ops: readonly PendingOp[], isStored: boolean) => void;
  /** Called when storing fails, and with nothing whenever all that is to be kept is stored. */
  readonly onError: (error: TopGunError | undefined) => void;
}

/** Keeps operations in a store, by group commit: what is made while one append runs goes with the next. */
export class Saver {
  readonly #store: Promise<Store>;
  readonly #listener: SaverListener;
  readonly #waiting: PendingOp[] = [];
  /** What could not be stored, to be tried again with what comes next. */
  readonly #failed: Set<PendingOp> = new Set();
  #isRunning = false;
  #last: Promise<void> = Promise.resolve();
  #retry: ReturnType<typeof setTimeout> | undefined;
  #retryMs = RETRY_MS;
  #isClosed = false;

  constructor(store: Promise<Store>, listener: SaverListener) {
    this.#store = store;
    this.#listener = listener;
  }

  save(op: PendingOp): void {
    this.#waiting.push(op);
    if (!this.#isRunning) void this.saveNow();
  }

  /**
   * Hands over what waits though an append runs, as the page may be gone in the next moment. Resolves when all that was given so far is
   * stored, or could not be.
   */
  saveNow(): Promise<void> {
    this.#last = this.#saveAll(this.#last);
    return this.#last;
  }

  /** The operation need not be tried again. */
  drop(op: PendingOp): void {
    this.#failed.delete(op);
  }

  /** Tries nothing again by itself any more. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
  }

  async #saveAll(before: Promise<void>): Promise<void> {
    this.#isRunning = true;
    const store = await this.#store;
    // Once though nothing waits: what has failed may fit by now.
    do {
      const ops = this.#waiting.splice(0);
      const isStored = ops.length > 0 && (await this.#append(store, ops));
      if (isStored || ops.length === 0) await this.#tryAgain(store, isStored);
    } while (this.#waiting.length > 0);
    this.#isRunning = false;
    clearTimeout(this.#retry);
    if (this.#failed.size === 0) this.#retryMs = RETRY_MS;
    else if (!this.#isClosed) this.#retry = setTimeout(() => this.#onRetry(), this.#retryMs);
    await before;
  }

  #onRetry(): void {
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MAX_MS);
    void this.saveNow();
  }

  async #append(store: Store, ops: PendingOp[]): Promise<boolean> {
    const stored = ops.map(storedOf);
    let result: LocalResult = { ok: true };
    try {
      await store.append(stored);
    } catch (cause) {
      const error = storageFailed(cause);
      result = rejectionOf(error);
      for (const op of ops) if (this.#listener.isPending(op)) this.#failed.add(op);
      this.#listener.onError(error);
    }
    for (const op of ops) op.settleLocal(result);
    // What was changed meanwhile waits until that is stored, or the next tab would send both.
    const unchanged = ops.filter((op, i) => op.bytes === stored[i]?.cell);
    this.#listener.onSaved(unchanged, result.ok);
    return result.ok;
  }

  /** Apart from what is new, which may fit though this does not. */
  async #tryAgain(store: Store, works: boolean): Promise<void> {
    const again = [...this.#failed].filter(this.#listener.isPending);
    this.#failed.clear();
    const isStored = again.length > 0 ? await this.#append(store, again) : works;
    if (isStored) this.#listener.onError(undefined);
  }
}
