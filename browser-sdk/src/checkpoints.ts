import { encodeBlock } from './block-codec.ts';
import type { HybridClock } from './clock.ts';
import { storageFailed, type TopGunError } from './error.ts';
import { pause } from './pause.ts';
import type { Replica } from './replica.ts';
import type { Checkpoint, OpName, Store, StoredSlice } from './store.ts';
import { peek } from './unread-fields.ts';

const QUIET_MS = 250;
const LATEST_MS = 2_000;
/** While a map comes in for the first time, packing it waits: the person waits for the map. */
const FILLING_LATEST_MS = 10_000;
/**
 * A change has its whole slice written again, a 271st of the map: while changes keep coming to a large one,
 * saves are so far apart that no more than this is written, unless they would be over a minute apart or
 * something was written here.
 */
const BYTES_PER_MS = 100;
const REST_MAX_MS = 60_000;
/** What was not written in this time may be at once, as a map that has just come. */
const CREDIT_MS = 300_000;
const RETRY_MS = 10_000;
/** How long the packing may keep the page from answering. */
const BUSY_MS = 8;

export interface CheckpointSettings {
  readonly store: Promise<Store>;
  readonly replicas: () => Iterable<Replica>;
  readonly clock: HybridClock;
  readonly keepsCells: () => boolean;
  readonly isLive: () => boolean;
  /** Told of the operations whose records have gone. */
  readonly onSaved: (ops: readonly OpName[]) => void;
  /** Called when saving fails, and with nothing whenever it works. */
  readonly onError: (error: TopGunError | undefined) => void;
}

/**
 * Saves the local replicas now and then. An operation leaves the stored outbox no sooner than the slice
 * is stored that it is now part of, so that a crash loses neither.
 */
export class Checkpoints {
  readonly #settings: CheckpointSettings;
  #settled: OpName[] = [];
  /** To be saved though the client may have let go of them. */
  readonly #leaving: Set<Replica> = new Set();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #touchedMs = 0;
  #dueMs = 0;
  #restsUntilMs = -Infinity;
  #isClosed = false;
  #running: Promise<void> = Promise.resolve();
  /** Whether the last save has not begun. */
  #isQueued = false;

  constructor(settings: CheckpointSettings) {
    this.#settings = settings;
  }

  /** The operation is in the replica, or rolled back: its record may go. */
  settle(op: OpName): void {
    this.#settled.push(op);
    this.touch();
  }

  /** Something changed: save when it is quiet, but not too late. */
  touch(): void {
    if (this.#isClosed) return;
    this.#touchedMs = performance.now();
    if (this.#timer) return;
    const isFilling =
      this.#settings.isLive() &&
      [...this.#settings.replicas()].some((it) => it.status === 'local' && !it.error);
    this.#dueMs = this.#touchedMs + (isFilling ? FILLING_LATEST_MS : LATEST_MS);
    this.#saveIn(QUIET_MS);
  }

  #saveIn(ms: number): void {
    this.#timer = setTimeout(() => {
      const atMs = Math.min(this.#touchedMs + QUIET_MS, this.#dueMs);
      // What was written here does not rest: after a reload it would be sent again.
      const restMs = Math.max(atMs, this.#settled[0] ? 0 : this.#restsUntilMs) - performance.now();
      if (restMs > 0) this.#saveIn(Math.min(restMs, LATEST_MS));
      else void this.save();
    }, ms);
  }

  /**
   * Saves now, also a replica that the client lets go of. Never rejects: what could not be saved is tried again later. One that has not
   * begun does for all who ask meanwhile: behind a store that hangs each takes half a minute.
   */
  save(leaving?: Replica): Promise<void> {
    if (leaving) this.#leaving.add(leaving);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.#isQueued) this.#running = this.#running.then(() => this.#commit());
    this.#isQueued = true;
    return this.#running;
  }

  /** Saves for the last time, and packs without a pause, as the page may be about to go. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.save();
  }

  async #commit(): Promise<void> {
    this.#isQueued = false;
    const store = await this.#settings.store;
    const settled = this.#settled.splice(0);
    const dirty = this.#dirty();
    if (settled.length === 0 && dirty.length === 0) return;
    const commit = (rest: Omit<Checkpoint, 'settled'>): Promise<void> =>
      store.commit({ ...rest, settled }).then(() => this.#settings.onSaved(settled));
    try {
      const slices = await this.#pack(dirty);
      const { clock } = this.#settings;
      // It goes back to what this page has seen, which may be older than what others have stored.
      const clockMs = Math.max(clock.highWaterMs, clock.isRewound ? clock.nowMs() : 0);
      await commit({ slices, clockMs, isRewound: clock.isRewound });
      this.#settings.onError(undefined);
    } catch (error) {
      this.#settings.onError(storageFailed(error));
      // Chromium counts what a transaction writes and not what it frees: an outbox that has filled the disk would stay.
      // The server sends again what these made, as the positions stay, too.
      const isFull = (error as Error).name === 'QuotaExceededError';
      const freed = isFull ? commit({ slices: [], clockMs: 0 }) : Promise.reject();
      for (const [replica, partition] of dirty) replica.dirty[partition] = true;
      // A replica that was let go of is kept for as long as records wait for it: on a disk that stays full they would pile up.
      await freed.catch(() => {
        this.#settled = settled.concat(this.#settled);
        for (const [replica] of dirty) this.#leaving.add(replica);
      });
      if (this.#isClosed) return;
      // After a full disk, say: no sooner than the rest of the page can do something about it.
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.save(), RETRY_MS);
    }
  }

  async #pack(dirty: [Replica, number][]): Promise<StoredSlice[]> {
    const slices: StoredSlice[] = [];
    let since = performance.now();
    for (const [replica, partition] of dirty) {
      replica.dirty[partition] = false;
      const slice = packed(replica, partition);
      slices.push(slice);
      this.#restsUntilMs = Math.min(
        Math.max(this.#restsUntilMs, since - CREDIT_MS) + slice.block.length / BYTES_PER_MS,
        since + REST_MAX_MS,
      );
      if (this.#isClosed || performance.now() - since < BUSY_MS) continue;
      await pause();
      since = performance.now();
    }
    return slices;
  }

  #dirty(): [Replica, number][] {
    // Last those that are open, as one of them may have come in the place of one that is not.
    const replicas = new Set([...this.#leaving, ...this.#settings.replicas()]);
    this.#leaving.clear();
    if (!this.#settings.keepsCells()) return [];
    return [...replicas]
      .filter((replica) => replica.status !== 'loading')
      .flatMap((replica) =>
        replica.dirty.flatMap((is, at): [Replica, number][] => (is ? [[replica, at]] : [])),
      );
  }
}

function packed(replica: Replica, partition: number): StoredSlice {
  const map = replica.name;
  const { position, cells } = replica.kept(partition);
  const entries = Array.from(cells, ([key, cell]) => ({ map, key, cell: peek(cell) }));
  return { map, partition, position, block: encodeBlock(entries) };
}
