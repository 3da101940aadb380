import { Bases } from './bases.ts';
import type { HybridClock } from './clock.ts';
import type { Limits } from './limits.ts';
import type { PendingOp } from './outbox.ts';
import { rollBack, show } from './overlay.ts';
import { partitionOf } from './partition.ts';
import type { Replica } from './replica.ts';
import { areSame } from './stamped.ts';
import { keyOf, type OpName, type Store, type StoredOp } from './store.ts';
import { pendingOf, storedOf } from './stored-op.ts';
import { BORROWED_MS } from './strays.ts';

interface Settled extends OpName {
  readonly isConfirmed: boolean;
  readonly isOverruled?: boolean | undefined;
}

/** What one tab tells the others. Earlier versions pass over fields that they do not know; any other change needs a channel of another name. */
interface Word {
  /** Of a new tab: the others are to tell what they have. */
  readonly isNew?: boolean;
  /** What is stored and not confirmed, as it is now. */
  readonly ops: readonly StoredOp[];
  readonly settled: readonly Settled[];
  /** For a new tab: what is confirmed and waits for a checkpoint. */
  readonly unsaved?: readonly StoredOp[];
  /** What a checkpoint has taken out of the stored outbox. */
  readonly saved?: readonly OpName[];
}

/** What `OtherTabs` works with. */
export interface OtherTabsSettings {
  readonly clock: HybridClock;
  readonly limits: () => Limits;
  /** All that are open of a map. */
  readonly replicasOf: (map: string) => readonly Replica[];
}

/**
 * What other tabs of this browser have written and the server has not confirmed: shown here as well, and sent by them. Of one that is
 * gone it stays until somebody has taken it over and tells what became of it. What is confirmed stays known until it is saved: a map that
 * is loaded in between would lack it, and might be stored so over the one that has it.
 */
export class OtherTabs {
  readonly bases: Bases = new Bases();
  readonly #settings: OtherTabsSettings;
  /** What the others know of this one. */
  readonly #told: Map<string, PendingOp> = new Map();
  readonly #shown: Map<string, PendingOp> = new Map();
  readonly #settled: Settled[] = [];
  /** What is confirmed and not known to be saved, the oldest first, and since when by `performance.now()`. */
  readonly #unsaved: Map<string, readonly [PendingOp, number]> = new Map();
  #channel: BroadcastChannel | undefined;

  constructor(settings: OtherTabsSettings) {
    this.#settings = settings;
  }

  open(name: string): void {
    if (!globalThis.BroadcastChannel) return;
    this.#channel = new BroadcastChannel(`${name} 1`);
    this.#channel.onmessage = (event: MessageEvent<Word>) => this.#hear(event.data);
    this.#say({ isNew: true });
  }

  close(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  /** Shows in a new replica what is known of its map; `own` is the outbox of this tab. */
  join(replica: Replica, own: Iterable<PendingOp>): void {
    this.#expire();
    for (const [op] of this.#unsaved.values()) {
      // Only those of others, which have no id: its own this tab has in the replicas that were open, or keeps as strays.
      if (op.map === replica.map && !op.id) removeFrom(replica, op, true);
    }
    for (const op of [...own, ...this.#shown.values()]) {
      if (op.map === replica.map) replica.addPending(op.key, op);
    }
  }

  /** Operations that this tab sends are stored as they are now: if it goes, another one takes them over. */
  tell(ops: readonly PendingOp[]): void {
    if (!ops.length || !this.#channel) return;
    for (const op of ops) this.#told.set(keyOf(op.name), op);
    // Else it lies over the same and goes with it.
    this.#takeBack(ops.filter((op) => !this.#shows(op.name, op.bytes)).map((op) => op.name));
    this.#say({ ops: ops.map(storedOf) });
  }

  /** An operation of this tab is confirmed or rolled back, or is not stored as it is now. */
  settle(op: PendingOp, isConfirmed: boolean): void {
    if (!this.#told.delete(keyOf(op.name))) return;
    const settled = { ...op.name, isConfirmed, isOverruled: op.isOverruled };
    this.#drop(settled, isConfirmed);
    if (isConfirmed) this.#keep(op);
    if (this.#settled.push(settled) > 1) return;
    queueMicrotask(() => this.#say({ settled: this.#settled.splice(0) }));
  }

  /** A checkpoint of this tab has taken these out of the stored outbox: into slices, unless the disk is full. */
  onSaved(saved: readonly OpName[]): void {
    for (const name of saved) this.#unsaved.delete(keyOf(name));
    if (saved.length) this.#say({ saved });
  }

  /** What is shown here under these names; also of what this tab has taken over since. */
  shownOf(names: readonly OpName[]): PendingOp[] {
    return names.flatMap((name) => this.#shown.get(keyOf(name)) ?? []);
  }

  /**
   * Takes back what nobody is to send any more. That it is settled is not said by a page that goes just then, and not heard by one
   * that a debugger holds.
   */
  async review(store: Store): Promise<void> {
    const ops = new Map(this.#shown);
    for (const writer of new Set([...ops.values()].map((op) => op.name.writer))) {
      for (const op of await store.readOps(writer)) if (!op.isDone) ops.delete(keyOf(op));
    }
    // Only then has the server told what it has taken.
    const isTold = (op: PendingOp): boolean =>
      !this.#settings.replicasOf(op.map).some((replica) => replica.isBehind());
    this.#takeBack([...ops.values()].filter(isTold).map((op) => op.name));
  }

  #say(word: Partial<Word>): void {
    this.#channel?.postMessage({ ops: [], settled: [], ...word } satisfies Word);
  }

  #hear({ isNew, ops, settled, unsaved = [], saved = [] }: Word): void {
    this.#expire();
    for (const stored of unsaved) {
      // All hear what a new one is told.
      if (this.#unsaved.has(keyOf(stored))) continue;
      this.#show(stored);
      this.#drop(stored, true);
    }
    // Two may have taken over the same.
    const news = ops.filter((op) => !this.#told.has(keyOf(op)) && !this.#shows(op, op.cell));
    this.#takeBack(news);
    for (const stored of news) this.#show(stored);
    this.#takeBack(settled.filter((op) => !op.isConfirmed));
    for (const name of settled) this.#drop(name, true);
    for (const name of saved) this.#unsaved.delete(keyOf(name));
    if (!isNew) return;
    this.#say({
      ops: [...this.#told.values()].map(storedOf),
      unsaved: [...this.#unsaved.values()].flatMap(([op]) => (op.id ? storedOf(op) : [])),
    });
  }

  #keep(op: PendingOp): void {
    // Who takes it over has it confirmed once more: it is the newest then.
    this.#unsaved.delete(keyOf(op.name));
    this.#unsaved.set(keyOf(op.name), [op, performance.now()]);
  }

  /** A page may go before it has saved, or has said so; and a selection would show such a write though others have written over it. */
  #expire(): void {
    for (const [key, [, sinceMs]] of this.#unsaved) {
      if (sinceMs + BORROWED_MS > performance.now()) break;
      this.#unsaved.delete(key);
    }
  }

  #show(stored: StoredOp): void {
    const { clock, limits, replicasOf } = this.#settings;
    const op = pendingOf(stored, 0);
    const key = keyOf(stored);
    // What was stamped anew while it waited to be stored is told twice at once.
    if ('ok' in op || this.#shown.has(key)) return;
    this.#shown.set(key, op);
    this.bases.add(op);
    // What is written here over it comes behind it, unless that is from a future that no server takes.
    if (op.stamp.ms <= clock.nowMs() + limits().clockAheadMsMax) clock.resume(op.stamp.ms);
    show(op, replicasOf);
  }

  #shows(name: OpName, bytes: Uint8Array): boolean {
    return areSame(this.#shown.get(keyOf(name))?.bytes ?? [], bytes);
  }

  /** At once, as one by one each would have its entry's others merged anew. */
  #takeBack(names: readonly OpName[]): void {
    rollBack(this.shownOf(names), this.#settings.replicasOf);
    for (const name of names) this.#drop(name, false);
  }

  #drop(name: Omit<Settled, 'isConfirmed'>, isConfirmed: boolean): void {
    const key = keyOf(name);
    const op = this.#shown.get(key);
    if (!op) return;
    this.#shown.delete(key);
    this.bases.remove(op);
    op.isOverruled = name.isOverruled;
    if (isConfirmed) this.#keep(op);
    for (const replica of this.#settings.replicasOf(op.map)) removeFrom(replica, op, isConfirmed);
  }
}

function removeFrom(replica: Replica, op: PendingOp, isConfirmed: boolean): void {
  const partition = partitionOf(op.key);
  const wasDirty = replica.dirty[partition];
  replica.removePending(op.key, op, isConfirmed);
  // Whose write it is saves it; what is here may be less than that one has, unless it is all that the server has.
  if (!wasDirty && !replica.slices[partition]?.isCaughtUp) replica.dirty[partition] = false;
}
