import type { ErrorCode, TopGunError } from './error.ts';
import type { Stamp } from './stamp.ts';
import type { Store } from './store.ts';

/** How far the server has carried an operation: in memory, synced in a journal, synced on two nodes. */
export type AckLevel = 'applied' | 'persisted' | 'replicated';

/**
 * A refusal, by the server or by the client itself. The write was rolled back, but for two: with `STORAGE_FAILED` it lives in memory and is
 * sent all the same; with `CLOSED` for `server` alone the client was closed before the answer, and a later one sends what the storage has
 * kept. Who repeats that one adds to a counter twice.
 */
export interface Rejection {
  readonly ok: false;
  readonly code: ErrorCode;
  readonly text: string;
}

export type LocalResult = { readonly ok: true } | Rejection;
export type ServerResult =
  | { readonly ok: true; readonly level: AckLevel; readonly stamp: Stamp }
  | Rejection;

/**
 * One write. It is visible in the map at once; where it depends on what the key holds, as `update`, `delete`, `touch` and `remove` do, not
 * before the map is loaded. Neither promise ever rejects, so both may be ignored.
 */
export interface Write {
  /** Unique within this client. */
  readonly id: number;
  /** Settles when the storage has the write, which is durable in this browser then, but for `memory`. */
  readonly local: Promise<LocalResult>;
  /** Settles when the server has it at the level wanted, or has refused it. */
  readonly server: Promise<ServerResult>;
}

/** `local`: what this browser has kept, also while it is repaired; `synced`: live, complete as of the last frame. */
export type MapStatus = 'loading' | 'local' | 'synced';

export interface Change<T> {
  readonly key: string;
  /** What the key holds now; `undefined` if it is gone. */
  readonly value: T | undefined;
}

/** What one frame, or one write of this client, did to a map. */
export interface ChangeBatch<T> {
  /** May be empty when only the status or the error changed. */
  readonly changes: readonly Change<T>[];
  readonly status: MapStatus;
}

export type Unsubscribe = () => void;

/**
 * What live maps have in common. Values handed out are shared, not copied, and frozen; only bytes cannot be frozen, and must not
 * be changed either.
 */
export interface Live<T> {
  readonly name: string;
  readonly status: MapStatus;
  /** Why the server does not serve this map, if it does not. */
  readonly error: TopGunError | undefined;
  /** Entries that can be seen now. */
  readonly size: number;
  /** Resolves when what this browser has kept is loaded, unsent writes of earlier pages too; those of other tabs come right behind. */
  readonly loaded: Promise<void>;
  /**
   * Resolves when the server has sent everything for the first time; not as long as it does not serve this map, of which `error` tells, and
   * never if the client is closed before.
   */
  readonly synced: Promise<void>;
  /** In no order. */
  entries(): IterableIterator<[string, T]>;
  /** Whether a write of this client to the key waits for the server. `outbox.subscribe` tells when that changes; that of the map does not. */
  isPending(key: string): boolean;
  /** What can be seen of a key, without touching it. */
  peek(key: string): T | undefined;
  /** Tells once of all that one turn of the application changed, or one frame of the server. */
  subscribe(listener: (batch: ChangeBatch<T>) => void): Unsubscribe;
  /**
   * Tells the key of each write of this browser that changes what is seen; of this client before the call returns. A view needs it that
   * puts back what a person types unless it is rendered at once, as React does; it must `subscribe` first. It may tell of one that
   * writes the same again, so a listener that writes has to look first whether there is a need.
   */
  onWrite(listener: (key: string) => void): Unsubscribe;
}

export interface SetOptions {
  /** The entry reads as absent this many milliseconds from now, or from a stamp that was seen and is ahead; `size` and listeners follow within 100. */
  readonly ttlMs?: number;
  /**
   * The entry reads as absent once nobody has touched it, by `get` or `touch`, for this many milliseconds. A `get` in the first quarter of
   * that time does not count, so it may go three quarters of it behind the last one.
   */
  readonly maxIdleMs?: number;
}

/** What fields are to hold: texts, booleans or whole numbers, in 1 to 8 fields. */
export type Where<T> = { readonly [K in keyof T]?: Extract<T[K], string | number | boolean> };

export interface MapOptions<T> {
  /**
   * Only the entries that are objects with these values: the server sends no others. An entry that is changed comes and goes at once, in
   * all that is open of the map. What is written goes to the map, so what is set need not be selected: then it does not show here.
   */
  readonly where?: Where<NoInfer<T>>;
}

/**
 * A map from text to values. Plain objects merge field by field, other values as a whole, and so do objects under a key that has held
 * something else.
 */
export interface LiveMap<T> extends Live<T> {
  /** Touches an entry that was set with `maxIdleMs`, now and then. */
  get(key: string): T | undefined;
  has(key: string): boolean;
  /** Replaces the whole entry. */
  set(key: string, value: T, options?: SetOptions): Write;
  /** Changes some fields of an object; a field that is `undefined` is removed. Shows nothing until there is an object. */
  update(key: string, fields: { readonly [K in keyof T]?: T[K] | undefined }): Write;
  delete(key: string): Write;
  /**
   * Keeps an entry that was set with `maxIdleMs` from going idle, or brings it back if it has.
   * Does nothing if this map or selection has none, so where nothing is kept, as on a server, await `synced` first.
   */
  touch(key: string): Write;
}

/** A map from text to sets of values: each is there once, what is added concurrently stays, a remove takes what it has seen. */
export interface LiveOrMap<T> extends Live<readonly T[]> {
  /** Oldest first; empty if there are none. */
  get(key: string): readonly T[];
  add(key: string, value: T): Write;
  /** Removes the value; an `add` that this client has not seen keeps it. So where nothing is kept, as on a server, await `synced` first. */
  remove(key: string, value: T): Write;
}

/** A map from text to counters, in which what all clients add counts, each time once. */
export interface LiveCounters extends Live<number> {
  /** 0 if nobody has counted there. */
  get(key: string): number;
  /** `by` is a whole number other than 0; less than 0 counts down. What is added and what is taken off stop at 2^53-1 each. */
  add(key: string, by?: number): Write;
}

export type ConnectionState =
  | 'closed'
  | 'connecting'
  | 'greeting'
  | 'live'
  | 'waiting'
  | 'paused'
  | 'failed';

export interface Connection {
  readonly state: ConnectionState;
  /** The server's clock minus this machine's; `undefined` before the first contact. */
  readonly clockOffsetMs: number | undefined;
  /** The node that was reached last. */
  readonly nodeId: string | undefined;
  /** What the server reported last, until the next contact; else what is wrong with the storage. */
  readonly error: TopGunError | undefined;
  subscribe(listener: (connection: Connection) => void): Unsubscribe;
  /** Closes the socket and stays offline until `resume()`. Maps and writes go on working. */
  pause(): void;
  resume(): void;
}

/** A write that the server has not confirmed yet. */
export interface OutboxItem {
  readonly id: number;
  readonly map: string;
  readonly key: string;
  readonly state: 'unsent' | 'in-flight';
  /** When it was written, ms since 1970. */
  readonly at: number;
}

/** A write that was refused and rolled back. */
export interface RejectedWrite {
  readonly item: OutboxItem;
  /** What was set, the fields of an `update`, a list of what was added, or how much. Not of a removal, nor of what was refused at once. */
  readonly value?: unknown;
  /** Whether `value` is some fields of an entry, and not all of it. */
  readonly isUpdate?: boolean;
  readonly rejection: Rejection;
  /** Made before this page was loaded, or by a tab that is gone: nobody holds its promises. */
  readonly isAdopted: boolean;
}

/** What this client is to send. Other tabs have their own; of one that is gone somebody takes it over. */
export interface Outbox {
  readonly size: number;
  list(): readonly OutboxItem[];
  subscribe(listener: (outbox: Outbox) => void): Unsubscribe;
  /**
   * Tells of every write that is refused for good, by the server or, as what no map can hold, by the client itself. Not of what is
   * `STORAGE_FAILED`, or not confirmed when the client is closed. What a listener writes while it is told of a refusal by the client itself,
   * and is refused so too, has that in its own result only.
   */
  onRejected(listener: (write: RejectedWrite) => void): Unsubscribe;
}

/** As much of the browser's `WebSocket` as the client needs; the class of the npm package `ws` fits. */
export interface WebSocketLike {
  binaryType: string;
  /** Bytes that were given to `send` and are not on their way. */
  readonly bufferedAmount?: number;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number, reason?: string): void;
  addEventListener(type: 'open', listener: () => void): void;
  addEventListener(
    type: 'error',
    listener: (event: { readonly type: string; readonly message?: string }) => void,
  ): void;
  addEventListener(type: 'message', listener: (event: { data: unknown }) => void): void;
  addEventListener(
    type: 'close',
    listener: (event: { code: number; reason: string }) => void,
  ): void;
}

export type WebSocketClass = new (url: string, protocols: string[]) => WebSocketLike;

export interface ClientOptions {
  /**
   * Of a node, as `ws://127.0.0.1:8080/sync`; http(s) is taken for ws(s), the path `/` for `/sync`. What this browser keeps, unsent
   * writes too, belongs to the address given here: let it stay the same, as that of a name that all nodes share.
   */
  readonly url: string;
  /** Further nodes, tried in turn; behind them those that the node tells which was reached last. */
  readonly urls?: readonly string[];
  /** `auto` (the default): IndexedDB where there is one, else memory. */
  readonly storage?: 'auto' | 'memory' | Store;
  /** Tells apart several local replicas of one address. Give each account its own, or the next one sees and sends what this one left. */
  readonly name?: string;
  /** What counts as done. Without it the server's default. Where the server cannot reach it, as a lone node cannot `replicated`, writes wait, and the console says so. */
  readonly ack?: AckLevel;
  /**
   * Shown to the node. A function is asked whenever a node is reached, as for tokens that expire: where it fails, takes longer than 8 s
   * or gives one that is refused, `connection.error` is `UNAUTHENTICATED`, and it is asked again, later and later.
   */
  readonly token?: string | (() => string | Promise<string>);
  /** Where there is no global one. */
  readonly WebSocket?: WebSocketClass;
  /** The wall clock, ms since 1970. The same in all pages of a browser: they share what they learn of its error. */
  readonly now?: () => number;
}

export interface Client {
  readonly connection: Connection;
  readonly outbox: Outbox;
  /** Where this client keeps its data; known once the storage is open. */
  readonly storage: 'opening' | 'indexeddb' | 'memory' | 'custom';
  /**
   * The same handle for the same name, and `where`, until that is released. It is live from the first call on. With a `where` it has a
   * `name` of its own, for `release`. An open map takes 130 kB though it is empty, a client has 1,000 at most, and each open selection
   * slows the writes to its map.
   */
  getMap<T>(name: string, options?: MapOptions<T>): LiveMap<T>;
  /**
   * A set remembers what was removed from it for a month, some 260,000 members at most; then it takes no more (`VALUE_TOO_LARGE`).
   * Where they come and go by the second, have a key for each in a map.
   */
  getORMap<T>(name: string): LiveOrMap<T>;
  /** A counter cannot be deleted. */
  getCounters(name: string): LiveCounters;
  /**
   * Lets go of a map, as when a document is closed, unless somebody is subscribed before the next `await`: once nothing that was
   * written to it before is unsent its entries leave the memory, and the server tells no more of it. What the storage has of it stays,
   * of `memory` nothing. The next `getMap` gives a live handle, and one from before is live again once somebody subscribes to it; till
   * then what is written by it is sent, but not known there, not even to its next write, and its `synced` does not resolve; one
   * that is pending at a release never does. Gives false if it is not open.
   *
   * Releases are not counted: one ends the map for every task that has it, whose handle then shows it as it was. Where tasks share a
   * client each holds the map by `const end = map.subscribe(() => {})`, and calls `end(); client.release(map.name)` in a `finally`.
   */
  release(name: string): boolean;
  /** Saves what is in memory, closes the socket, settles every pending write as `CLOSED`. A store that fails is told by `connection.error`. */
  close(): Promise<void>;
  /**
   * Closes, and deletes all that this browser has kept for this `url` and `name`, as when a person logs out. The clients of other tabs
   * that use IndexedDB close, too. Each then has a `connection.error` of `FORGOTTEN`. Unsent writes are lost, here and there, and told to `outbox.onRejected`:
   * who wants them sent waits before until `outbox.size` is 0 in each tab. Rejects as `STORAGE_FAILED` if the browser does not delete it,
   * or not yet, as another tab hangs. A client that is made for the same name before this has settled is closed with the others,
   * unless its page is still prerendered. A write that was on its way may count all the same. A client that was given `storage: 'memory'` deletes only what it holds itself.
   */
  forget(): Promise<void>;
}
