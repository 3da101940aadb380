import type { Connection, ConnectionState, Unsubscribe } from './api.ts';
import type { HybridClock } from './clock.ts';
import type { TopGunError } from './error.ts';
import type { Link } from './link.ts';
import { Listeners } from './listeners.ts';
import type { Storage } from './storage.ts';
import { warn } from './warn.ts';

/** What an application sees of the connection. */
export class ConnectionView implements Connection {
  readonly #link: Link;
  readonly #clock: HybridClock;
  readonly #storage: Storage;
  readonly #listeners: Listeners<Connection> = new Listeners();
  #nodeId: string | undefined;
  #error: TopGunError | undefined;
  #outboxError: TopGunError | undefined;
  #storageError: TopGunError | undefined;

  constructor(link: Link, clock: HybridClock, storage: Storage) {
    this.#link = link;
    this.#clock = clock;
    this.#storage = storage;
  }

  get state(): ConnectionState {
    return this.#link.state;
  }

  get clockOffsetMs(): number | undefined {
    return this.#nodeId === undefined ? undefined : this.#clock.offsetMs;
  }

  get nodeId(): string | undefined {
    return this.#nodeId;
  }

  get error(): TopGunError | undefined {
    return this.#error ?? this.#outboxError ?? this.#storageError ?? this.#storage.failure;
  }

  // Functions that know their object, as frameworks call them without it.
  readonly subscribe = (listener: (connection: Connection) => void): Unsubscribe =>
    this.#listeners.subscribe(listener);
  readonly pause = (): void => this.#link.dispatch('pause');
  readonly resume = (): void => this.#link.dispatch('resume');

  /** The caller calls `changed` once it is ready for what a listener may do. */
  reached(nodeId: string): void {
    this.#nodeId = nodeId;
    this.#error = undefined;
  }

  fail(error: TopGunError): void {
    this.#error = error;
    this.#tell(error);
  }

  /** Writes are not kept, though all else may be. Shown until they are. */
  failOutbox(error: TopGunError | undefined): void {
    // Not of the same again: a listener that writes would be told without end.
    if (error?.message === this.#outboxError?.message) return;
    this.#outboxError = error;
    this.#tell(error);
  }

  /** Shown until saving works again; no contact with a server mends it. */
  failStorage(error: TopGunError | undefined): void {
    if (error === this.#storageError) return;
    this.#storageError = error;
    this.changed();
  }

  #tell(error: TopGunError | undefined): void {
    // Of `forget` knows who called it.
    if (error && this.#listeners.size === 0 && error.code !== 'FORGOTTEN') {
      warn(`${error.code}: ${error.message}`);
    }
    this.changed();
  }

  changed(): void {
    this.#listeners.tell(this);
  }
}
