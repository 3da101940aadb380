import type { Client, ClientOptions } from './api.ts';
import { storageFailed, type TopGunError } from './error.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import { keepOffset } from './kept-offset.ts';
import { takeLease } from './lease.ts';
import { MemoryStore } from './memory-store.ts';
import type { Store } from './store.ts';

/** The store of a client, opened under the lease of its writer. */
export class Storage {
  /** Never rejects: in the place of what does not open is one that refuses every write. */
  readonly store: Promise<Store>;
  readonly #databaseName: string;
  readonly #writer: string;
  readonly #onClock: (highWaterMs: number) => void;
  readonly #onDeleted: (isLost?: boolean) => void;
  readonly #onError: (error: TopGunError) => void;
  #kind: Client['storage'] = 'opening';
  #failure: TopGunError | undefined;
  /** What ends the leases held, by writer. */
  readonly #releases: Map<string, () => void> = new Map();
  #hasLooked = false;
  #isClosed = false;

  /** `onDeleted` is told when all that was kept is deleted: by `forget` here or in another tab, or `isLost`. */
  constructor(
    option: Required<ClientOptions>['storage'],
    databaseName: string,
    writer: string,
    onClock: (highWaterMs: number) => void,
    onDeleted: (isLost?: boolean) => void,
    onError: (error: TopGunError) => void,
  ) {
    this.#databaseName = databaseName;
    this.#writer = writer;
    this.#onClock = onClock;
    this.#onDeleted = onDeleted;
    this.#onError = onError;
    this.store = this.#open(option);
  }

  get kind(): Client['storage'] {
    return this.#kind;
  }

  /** Why nothing is kept, if the store that was wanted did not open. */
  get failure(): TopGunError | undefined {
    return this.#failure;
  }

  /** What is kept here is still there for the next client. */
  get isLasting(): boolean {
    return this.#kind !== 'memory' && !this.#failure;
  }

  /**
   * Finds writers that are gone, as closed tabs, and has their operations taken over. `isAgain` looks at those that it found before, too:
   * a tab that was frozen writes on, and what a closed one left in another way may come late.
   */
  async adoptFrom(
    adopt: (store: Store, writer: string, isLeased?: boolean) => Promise<void>,
    isAgain?: boolean,
  ): Promise<void> {
    const store = await this.store;
    const hasLooked = this.#hasLooked;
    this.#hasLooked = true;
    const failed = (error: unknown): void => this.#onError(storageFailed(error));
    try {
      for (const writer of await store.writers()) {
        if (writer === this.#writer || this.#isClosed) continue;
        const held = this.#releases.get(writer);
        if (held && !isAgain) continue;
        const release = held ?? (await takeLease(this.#leaseName(writer)));
        // Closed while it asked: the next client is to find them.
        if (this.#isClosed) return release?.();
        if (!release) {
          // Once: to read a large outbox takes long.
          if (!hasLooked) await adopt(store, writer, true).catch(failed);
          continue;
        }
        // Held from now on: what was taken over stays under its name.
        this.#releases.set(writer, release);
        await adopt(store, writer).catch((error: unknown) => {
          release(); // for the next pass
          this.#releases.delete(writer);
          failed(error);
        });
      }
    } catch (error) {
      failed(error);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    try {
      await (await this.store).close();
    } catch (error) {
      this.#onError(storageFailed(error)); // its writers are gone all the same, and it may be to be forgotten
    }
    for (const release of this.#releases.values()) release();
  }

  /** Once it is closed. */
  async forget(): Promise<void> {
    try {
      await (await this.store).forget?.();
      keepOffset(this.#databaseName, 0);
    } catch (error) {
      throw storageFailed(error);
    }
    this.#onDeleted();
  }

  async #open(option: 'auto' | 'memory' | Store): Promise<Store> {
    if (option === 'memory') return await this.#openAs('memory', new MemoryStore());
    const isCustom = typeof option === 'object';
    const store = isCustom ? option : new IndexedDbStore(this.#databaseName);
    try {
      // Not before the client is made, which is told of an error.
      await undefined;
      if (!isCustom && !globalThis.indexedDB) return await this.#open('memory');
      // Held before anything is stored, or another tab would take it for left behind.
      const release = await takeLease(this.#leaseName(this.#writer));
      if (release) this.#releases.set(this.#writer, release);
      return await this.#openAs(isCustom ? 'custom' : 'indexeddb', store);
    } catch (error) {
      // As a browser in private mode, which has IndexedDB and refuses to open it.
      this.#failure = storageFailed(error);
      this.#kind = isCustom ? 'custom' : 'memory';
      this.#onError(this.#failure);
      return unopened(store, this.#failure);
    }
  }

  async #openAs(kind: Client['storage'], store: Store): Promise<Store> {
    this.#onClock(await store.open(this.#onDeleted));
    this.#kind = kind;
    return store;
  }

  #leaseName(writer: string): string {
    return `${this.#databaseName} ${writer}`;
  }
}

/** Stands for a store that did not open: a write learns that it is not kept, and is sent all the same. */
function unopened(store: Store, error: TopGunError): Store {
  return Object.assign(new MemoryStore(), {
    append: () => Promise.reject(error),
    forget: async () => store.forget?.(),
  });
}
