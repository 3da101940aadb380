import {
  type Checkpoint,
  mayReplace,
  type Store,
  type StoredOp,
  type StoredSlice,
} from './store.ts';

const OUTBOX = 'outbox';
const SLICES = 'slices';
const META = 'meta';
const CLOCK = 'clock';
/**
 * Some browsers have answered an open never, or a transaction that waits for one of a tab that they have suspended; a busy disk may take
 * long, and what it keeps is not shown until then. What is deleted waits for a tab that hangs.
 */
const ANSWER_WITHIN_MS = 30_000;
/** Of an outbox that has not answered before: what is written is sent without, and maps are opened. */
const HURRIED_ANSWER_WITHIN_MS = 500;
const STEPS = 10;

/** A writer and an id, or a map and a partition. */
type Key = [string, number];

/** The store of a browser. Every tab of one origin that uses the same name shares it. */
export class IndexedDbStore implements Store {
  readonly #name: string;
  /** How many clients use it. */
  #users = 0;
  #database: Promise<IDBDatabase> | undefined;
  readonly #onDeleted: ((isLost?: boolean) => void)[] = [];
  #isForgotten = false;
  /** Tells of a `forget` to a tab whose connection the browser has closed, which `versionchange` does not reach; a busy one learns of that only later. */
  #channel: BroadcastChannel | undefined;
  /** What is being stored and not left in another way, by the key that it would be left under. */
  readonly #storing: Map<string, readonly StoredOp[]> = new Map();
  /** Puts those keys in order, as a write may be stored anew with a later batch. All have as many digits. */
  #batch = Date.now();
  /** That of the last checkpoint; it may be over. */
  #saving: IDBTransaction | undefined;
  #outboxWithinMs = ANSWER_WITHIN_MS;

  constructor(name: string) {
    this.#name = name;
  }

  async open(onDeleted: (isLost?: boolean) => void = () => {}): Promise<number> {
    this.#users++;
    this.#onDeleted.push(onDeleted);
    return (await inTime(this.#read<number | undefined>(META, (meta) => meta.get(CLOCK)))) ?? 0;
  }

  async append(
    ops: readonly StoredOp[],
    key = `${this.#batch++} ${ops[0]?.writer} ${this.#name}`,
  ): Promise<void> {
    this.#storing.set(key, ops);
    try {
      const transaction = write(await this.#connect(), [OUTBOX], 'strict');
      const outbox = transaction.objectStore(OUTBOX);
      const stored = completed(transaction);
      // Chromium aborts some for which there is no room without an answer.
      const answer = Promise.race<unknown>([stored, ...ops.map((op) => settled(outbox.put(op)))]);
      transaction.commit();
      // From then on it waits for nobody, and may take long.
      await this.#hurry(answer);
      await stored;
      // The page is still there, or there again.
      if (!this.#storing.has(key)) localStorage.removeItem(key);
    } finally {
      this.#storing.delete(key);
    }
  }

  /** Waits for an answer of the outbox; if one has not come, not long again until it has. */
  async #hurry<T>(answer: Promise<T>): Promise<T> {
    const answered = answer.then((it) => {
      this.#outboxWithinMs = ANSWER_WITHIN_MS;
      return it;
    });
    try {
      return await inTime(answered, this.#outboxWithinMs);
    } catch (error) {
      this.#outboxWithinMs = HURRIED_ANSWER_WITHIN_MS;
      throw error;
    }
  }

  /** A transaction that waits for another one is lost with its page: what it holds is left where other pages find it. */
  leave(): void {
    if (this.#isForgotten) return;
    for (const [key, ops] of this.#storing) {
      this.#storing.delete(key);
      try {
        localStorage.setItem(key, JSON.stringify(ops, withoutBytes));
      } catch {
        // There may be room for the next ones.
      }
    }
    // Safari may keep the page with it, and the next one would wait for that.
    abort(this.#saving);
  }

  #leftKeys(): string[] {
    const keys = Object.keys(globalThis.window?.localStorage ?? {});
    return keys.filter((key) => key.endsWith(` ${this.#name}`)).sort();
  }

  /** First it stores what pages have left: done later, that could bring back an operation which has been stamped anew and sent. */
  async writers(): Promise<readonly string[]> {
    for (const key of this.#leftKeys()) {
      try {
        await this.append(JSON.parse(localStorage.getItem(key) ?? '[]', withBytes), key);
      } catch (error) {
        // What has no room may have it the next time; what is broken never will.
        if (!/^(Syntax|Type|Data)Error$/.test((error as Error).name)) continue;
      }
      localStorage.removeItem(key);
    }
    const keys = await this.#hurry(this.#read(OUTBOX, (outbox) => outbox.getAllKeys()));
    return [...new Set(keys.map((key) => (key as Key)[0]))];
  }

  readOps(writer: string): Promise<readonly StoredOp[]> {
    return this.#hurry(this.#readAll(OUTBOX, under(writer)));
  }

  readMap(map: string): Promise<readonly StoredSlice[]> {
    return inTime(this.#readAll(SLICES, under(map)));
  }

  /**
   * Browsers keep a large value in a file of its own, which a power failure or a cleaner of disks may take. That fails the request for all
   * records: then each is asked for.
   */
  async #readAll<T>(name: string, keys: IDBKeyRange | Key): Promise<T[]> {
    try {
      return await this.#read(name, (store) => store.getAll(keys));
    } catch (error) {
      if ((error as Error).name !== 'NotReadableError') throw error;
      if (Array.isArray(keys)) {
        // Without a cell it is told as refused by who takes it over, and deleted then.
        if (name === OUTBOX)
          return [
            { writer: keys[0], id: keys[1], map: '', key: '', at: 0, cell: new Uint8Array() } as T,
          ];
        // Chromium aborts each transaction that reads it: no checkpoint would pass any more.
        write(await this.#connect(), [name], 'relaxed')
          .objectStore(name)
          .delete(keys);
        return [];
      }
      const each = (await this.#read(name, (store) => store.getAllKeys(keys))) as Key[];
      return (await Promise.all(each.map((key) => this.#readAll<T>(name, key)))).flat();
    }
  }

  async #read<T>(name: string, ask: (store: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    return settled(ask((await this.#connect()).transaction(name).objectStore(name)));
  }

  /** Relaxed: what a power failure takes back, the server sends again from the older position. */
  async commit(checkpoint: Checkpoint): Promise<void> {
    const database = await this.#connect();
    const transaction = write(database, [SLICES, META], 'relaxed');
    this.#saving = transaction;
    const slices = transaction.objectStore(SLICES);
    for (const slice of checkpoint.slices) {
      const kept: IDBRequest<StoredSlice> = slices.get([slice.map, slice.partition]);
      kept.onsuccess = () => {
        if (mayReplace(slice, kept.result)) slices.put(slice);
      };
    }
    const meta = transaction.objectStore(META);
    const clock: IDBRequest<number | undefined> = meta.get(CLOCK);
    clock.onsuccess = () => {
      if (checkpoint.isRewound || (clock.result ?? 0) < checkpoint.clockMs)
        meta.put(checkpoint.clockMs, CLOCK);
    };
    try {
      // Answered once the transaction has begun: from then on it waits for nobody, and may take long.
      await inTime(settled(clock));
      await completed(transaction);
    } finally {
      abort(transaction);
    }
    // Apart from the slices: a write that waits for them is lost if the page goes. What is not deleted is only sent again.
    const settling = write(database, [OUTBOX], 'relaxed');
    for (const op of checkpoint.settled) {
      settling.objectStore(OUTBOX).delete([op.writer, op.id]);
    }
    settling.commit();
    await inTime(completed(settling));
  }

  async close(): Promise<void> {
    if (--this.#users > 0) return;
    this.#channel?.close();
    this.#channel = undefined;
    const database = this.#database;
    this.#database = undefined;
    (await database?.catch(() => {}))?.close();
  }

  /** The browser tells the other tabs before it deletes, and waits until they have let go. */
  async forget(): Promise<void> {
    try {
      const channel = this.#newChannel();
      channel?.postMessage(0);
      channel?.close();
      await answered(indexedDB.deleteDatabase(this.#name));
    } finally {
      // Behind that, as a tab that was closed meanwhile may have left something.
      for (const key of this.#leftKeys()) localStorage.removeItem(key);
    }
  }

  #newChannel(): BroadcastChannel | undefined {
    return globalThis.BroadcastChannel && new BroadcastChannel(`${this.#name} forget`);
  }

  /** Opened again it would keep anew what somebody wants to be gone. */
  #onForgotten(): void {
    this.#isForgotten = true;
    for (const tell of this.#onDeleted) tell();
  }

  /** The connection, made anew if the browser has closed it, as when the site's data was deleted. */
  async #connect(): Promise<IDBDatabase> {
    if (this.#users === 0 || this.#isForgotten) throw new Error('the store is not open');
    if (this.#database) return this.#database;
    this.#channel ??= this.#newChannel();
    if (this.#channel) this.#channel.onmessage = () => this.#onForgotten();
    const opening = answered(indexedDB.open(this.#name, 1));
    this.#database = opening;
    const forget = (): void => {
      if (this.#database === opening) this.#database = undefined;
    };
    try {
      const database = await opening;
      // Told while it opened, and made the database anew: nothing is to get in.
      if (this.#isForgotten) database.close();
      database.onclose = () => {
        forget();
        for (const tell of this.#onDeleted) tell(true);
      };
      database.onversionchange = ({ newVersion }) => {
        forget();
        database.close();
        if (newVersion === null) this.#onForgotten();
      };
      return database;
    } catch (error) {
      forget();
      throw error;
    }
  }
}

async function answered(request: IDBOpenDBRequest): Promise<IDBDatabase> {
  request.onupgradeneeded = () => {
    request.result.createObjectStore(OUTBOX, { keyPath: ['writer', 'id'] });
    request.result.createObjectStore(SLICES, { keyPath: ['map', 'partition'] });
    request.result.createObjectStore(META);
  };
  try {
    return await inTime(settled(request));
  } catch (error) {
    // It may come late. One that was deleted is not there.
    request.onsuccess = () => request.result?.close();
    throw error;
  }
}

function withoutBytes(_key: string, value: unknown): unknown {
  return value instanceof Uint8Array ? [...value] : value;
}

function withBytes(key: string, value: unknown): unknown {
  return key === 'cell' ? Uint8Array.from(value as number[]) : value;
}

/** All keys that begin so. */
function under(first: string): IDBKeyRange {
  return IDBKeyRange.bound([first], [first, []]);
}

function write(
  database: IDBDatabase,
  stores: string[],
  durability: IDBTransactionDurability,
): IDBTransaction {
  return database.transaction(stores, 'readwrite', { durability });
}

function abort(transaction: IDBTransaction | undefined): void {
  try {
    transaction?.abort();
  } catch {
    // It is being committed, or over.
  }
}

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.addEventListener('success', () => resolve(request.result));
    request.onerror = () => reject(request.error);
  });
}

function completed(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => reject(transaction.error ?? new Error('the transaction aborted'));
  });
}

/** Rejects what is not answered in time. That is told in steps, as a page that was suspended itself has not waited meanwhile. */
function inTime<T>(answer: Promise<T>, withinMs: number = ANSWER_WITHIN_MS): Promise<T> {
  let timer: ReturnType<typeof setInterval>;
  let steps = 0;
  return new Promise<T>((resolve, reject) => {
    timer = setInterval(() => {
      if (++steps === STEPS) reject(new Error('the database did not answer'));
    }, withinMs / STEPS);
    answer.then(resolve, reject);
  }).finally(() => clearInterval(timer));
}
