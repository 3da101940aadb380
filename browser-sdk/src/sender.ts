import type { AckLevel, OutboxItem, Rejection, ServerResult, Write } from './api.ts';
import { Bases, entryOf } from './bases.ts';
import { blockOf } from './block-codec.ts';
import { encodeCanonical } from './cell-writer.ts';
import { wholeOf } from './delta.ts';
import { rejectionOf, type TopGunError, tooLarge } from './error.ts';
import { type Ack, type Level, runsOf, type Welcome } from './message.ts';
import { type NewOp, pending } from './new-op.ts';
import { LEVELS } from './options.ts';
import {
  BATCH_BYTES,
  frameBytesOf,
  isCovered,
  OutboxState,
  type PendingOp,
  rejectedOf,
} from './outbox.ts';
import { refresh, rollBack, show } from './overlay.ts';
import { Postponed } from './postponed.ts';
import type { Replica } from './replica.ts';
import { isOrphan, postdateAll, restampAll } from './restamping.ts';
import { Saver } from './saver.ts';
import type { SenderSettings } from './sender-settings.ts';
import { sharesOf, uncount, withContained } from './shares.ts';
import { nameOf } from './stamp.ts';
import { keyOf, type Store, type StoredOp } from './store.ts';
import { pendingOf } from './stored-op.ts';
import { Strays, voided } from './strays.ts';

/** What is asked behind it waits until that is sent. */
const IN_FLIGHT_BYTES = 1_000_000;
/** What a frame's other parts may take. */
const FRAME_MARGIN_BYTES = 4_096;
const STALE: Rejection = { ok: false, code: 'STALE', text: 'the clock was wrong' };

/** The outbox's shell: keeps each write until the server has it, and sends what is unsent. */
export class Sender {
  readonly outbox: OutboxState = new OutboxState();
  readonly bases: Bases = new Bases();
  readonly strays: Strays = new Strays(
    (op) => this.#saver.save(op),
    (op) => this.#settings.settled(op.name),
  );
  readonly #settings: SenderSettings;
  readonly #saver: Saver;
  /** What this page has written last of each entry and is not confirmed, by map and key: what comes next may take its place. */
  readonly #last: Map<string, PendingOp> = new Map();
  /** Entries that this connection has no right to write, by map and key: when they are read they are not touched. */
  readonly #readOnly: Set<string> = new Set();
  readonly #postponed: Postponed = new Postponed(this.outbox, () => this.flush());
  /** Names of what was taken over, which stays stored for a while after it is sent. */
  readonly #adopted: Set<string> = new Set();
  /**
   * Refused as from the future. Nothing is sent until all that is in flight is answered, and then stamped anew together: what is refused
   * later would get a later stamp than what was written behind it.
   */
  #fromFuture: PendingOp[] = [];
  /** How many writes are stamped and wait for their map. */
  #awaited = 0;
  /** The same holds for these: while the clock is ahead nothing is stamped anew, or sent, until they are here. */
  #isAhead = false;
  #nextId = 1;
  /** The level that counts as done; 0 while there is no connection. */
  #level: Level | 0 = 0;
  #highestLevel: Level = 1;

  constructor(settings: SenderSettings) {
    this.#settings = settings;
    this.#saver = new Saver(settings.store, {
      isPending: (op) => this.outbox.get(op.id) === op,
      onSaved: (ops, isStored) => this.#onSaved(ops, isStored),
      onError: settings.onError,
    });
  }

  nextId(): number {
    return this.#nextId++;
  }

  /** Shows the delta in its map, keeps it, sends it. */
  submit(made: NewOp): Omit<Write, 'id'> {
    const [op, write] = pending(made, false);
    if (frameBytesOf(op) > this.#opBytesMax) throw tooLarge(this.#opBytesMax);
    this.#saver.save(op);
    this.#take(op); // last, as who is told may write behind it
    return write;
  }

  /** A write that is stamped already is submitted by the time this resolves. */
  async expect(submitted: Promise<unknown>): Promise<void> {
    this.#awaited++;
    await submitted.finally(() => this.#awaited--);
    if (this.#isAhead) this.#goOn();
  }

  /** As a write that nobody asked for, because an entry was read. Of several that wait the last one is kept. */
  touch(made: NewOp, read: Replica): void {
    const [op] = pending(made, true);
    // It would not show in a replica that was let go of, where each look would touch again.
    const isOpen = this.#settings.replicasOf(op.map).includes(read);
    if (!isOpen || this.#readOnly.has(entryOf(op)) || frameBytesOf(op) > this.#opBytesMax) return;
    this.#take(op);
    this.#replaceBy(op);
    this.#saver.save(op);
  }

  /**
   * Takes over what is new of a writer that is gone, as another tab or this page before a reload. Where another tab sends for it, only
   * what the server has: that one may never open the map.
   */
  async adopt(store: Store, writer: string, isLeased?: boolean): Promise<void> {
    const { clock, otherTabs } = this.#settings;
    const taken: PendingOp[] = [];
    for (const stored of await store.readOps(writer)) {
      const name = keyOf(stored);
      if (this.#adopted.has(name) || (isLeased && !stored.isDone)) continue;
      if (!isLeased) this.#adopted.add(name);
      const op = pendingOf(stored, this.nextId());
      if ('ok' in op) {
        this.#unreadable(stored, op);
        continue;
      }
      // A clock that was set back goes on behind what it has stamped already.
      clock.resume(op.stamp.ms);
      if (op.isDone) {
        this.strays.add(op, this.#settings.replicasOf(op.map), clock.nowMs(), isLeased);
      } else {
        this.#take(op);
        this.outbox.ready(op);
        taken.push(op);
      }
    }
    otherTabs.tell(taken);
    this.#goOn();
  }

  #goOn(): void {
    if (this.#level !== 0 && this.#fromFuture.length === 0) {
      this.#restampFuture(this.#settings.clock.nowMs());
    }
    this.#settings.changed();
    this.flush();
  }

  goLive(welcome: Pick<Welcome, 'defaultLevel' | 'highestLevel' | 'serverMs'>): void {
    this.#level = this.#settings.ack ?? welcome.defaultLevel;
    this.#highestLevel = welcome.highestLevel;
    for (const op of [...this.outbox.all()]) {
      if (frameBytesOf(op) > this.#opBytesMax) {
        this.#finish(op, rejectionOf(tooLarge(this.#opBytesMax)));
      }
    }
    this.#restampFuture(welcome.serverMs);
    this.#settings.changed();
    this.flush();
  }

  /** Moves what this page has written so far, of which no server has anything. */
  postdate(byMs: number): void {
    const { clock, replicasOf } = this.#settings;
    clock.postdate(byMs);
    const own = [...this.outbox.all()].filter((op) => !op.isAdopted);
    this.#recut(postdateAll(own, byMs, ({ map, key }) => replicasOf(map)[0]?.cell(key)));
  }

  get #opBytesMax(): number {
    return this.#settings.limits().frameBytesMax - FRAME_MARGIN_BYTES;
  }

  goOffline(): void {
    this.#fromFuture = [];
    this.#readOnly.clear();
    this.#level = 0;
    this.outbox.unsendAll();
    this.#settings.changed();
  }

  onAck(ack: Ack): void {
    for (const op of this.outbox.inFlightIn(ack.overruled)) op.isOverruled = true;
    this.#accepted(ack.reached, this.#level as Level);
    this.#accepted(ack.runs, ack.level);
    const untaken: PendingOp[] = [];
    const refused: Map<PendingOp, Rejection> = new Map();
    for (const { opId, code, text } of ack.rejections) {
      const op = this.outbox.get(opId);
      if (op?.state !== 'in-flight') continue;
      const isUnknown = code === 'NOT_PERSISTED' || code === 'OVERLOADED';
      op.mayBeTaken = isUnknown || !!op.isTaken;
      const mayLackObject = code === 'FORBIDDEN' || code === 'STALE';
      if (isUnknown || (mayLackObject && (op.mayBeEarly || this.#isEarly(op)))) {
        untaken.push(op);
      } else if (code === 'FUTURE_STAMP') {
        this.outbox.hold(op, 'postponed');
        this.#fromFuture.push(op);
      } else {
        refused.set(op, { ok: false, code, text });
      }
    }
    this.#postponed.backOff(untaken);
    if (refused.size > 0) this.#refuse(refused);
    if (this.#fromFuture.length > 0 && this.outbox.inFlightBytes === 0) this.#correct(ack.serverMs);
    this.#postponed.release();
    this.#settings.changed();
    this.flush();
  }

  /** Sends what is unsent, in frames, as long as the server keeps up. */
  flush(): void {
    if (this.#level === 0 || this.#fromFuture.length > 0 || this.#isAhead) return;
    const bytesMax = Math.min(BATCH_BYTES, this.#opBytesMax);
    while (this.outbox.inFlightBytes < IN_FLIGHT_BYTES) {
      const batch = this.outbox.nextBatch(this.#settings.limits().opsPerFrameMax, bytesMax);
      if (batch.length === 0) break;
      for (const op of batch) op.mayBeEarly = this.#isEarly(op);
      const runs = runsOf(batch.map((op) => op.id));
      this.#settings.send([{ type: 'OPS', level: this.#level, runs, block: blockOf(batch) }]);
      this.#settings.changed();
    }
  }

  /** Settles what is pending. It stays in a durable store. */
  close(): void {
    this.#postponed.close();
    const closed: Rejection = { ok: false, code: 'CLOSED', text: 'the client is closed' };
    for (const op of this.outbox.all()) {
      op.settleLocal(closed);
      op.settleServer(closed);
    }
  }

  /** Gives up what is pending. */
  forget(error: TopGunError): void {
    const rejection = rejectionOf(error);
    for (const op of [...this.outbox.all()]) {
      op.settleLocal(rejection);
      for (const replica of this.#settings.replicasOf(op.map)) replica.rollBack();
      this.#finish(op, rejection);
    }
  }

  /** Stores again all that is pending, as what was stored may be lost. */
  keep(): void {
    for (const op of this.outbox.all()) this.#saver.save(op);
  }

  /** Resolves when every write so far is stored, or could not be. Behind the last time nothing is tried again. */
  saved(isLast?: boolean): Promise<void> {
    if (isLast) this.#saver.close();
    return this.#saver.saveNow();
  }

  #isEarly(op: PendingOp): boolean {
    return this.bases.precede(op) || this.#settings.otherTabs.bases.precede(op);
  }

  #take(op: PendingOp): void {
    this.outbox.add(op);
    this.bases.add(op);
    show(op, this.#settings.replicasOf);
    this.#settings.changed();
  }

  /** One that cannot be read does not keep the others back. What a later version wrote stays for that. */
  #unreadable({ writer, id, map, key, at }: StoredOp, rejection: Rejection): void {
    if (rejection.code === 'UNKNOWN_KIND') return;
    this.#settings.settled({ writer, id });
    const item: OutboxItem = { id, map, key, at, state: 'unsent' };
    this.#settings.rejected({ item, rejection, isAdopted: true });
  }

  #onSaved(ops: readonly PendingOp[], isStored: boolean): void {
    const { otherTabs } = this.#settings;
    if (isStored) {
      const kept = ops.filter((op) => this.outbox.get(op.id) === op);
      otherTabs.tell(kept);
      for (const op of kept) if (!op.isQuiet && !op.isAdopted) this.#replaceBy(op);
    } else for (const op of ops) otherTabs.settle(op, false);
    this.#postponed.backOff(ops.filter((op) => op.state === 'saving' && op.backsOff));
    for (const op of ops) if (op.state === 'saving') this.outbox.ready(op);
    this.flush();
  }

  /** Drops what this page has written before it of its entry, if that is needless now: what becomes of this one counts for both. */
  #replaceBy(op: PendingOp): void {
    const before = this.#last.get(entryOf(op));
    if (before && isCovered(before, op)) {
      // What is shown stays the same.
      for (const replica of this.#settings.replicasOf(op.map)) replica.lift(op.key, before);
      this.#drop(before, false);
      before.settleServer(op.server);
    }
    this.#last.set(entryOf(op), op);
  }

  #accepted(runs: readonly number[] | undefined, level: Level): void {
    const ops = withContained(this.outbox.inFlightIn(runs), this.outbox.all());
    for (const op of ops) {
      op.isTaken = true;
      // A touch that adds nothing is taken whatever its time.
      if (!op.isQuiet) this.#settings.clock.observe(op.stamp.ms, op.stamp.counter);
    }
    if (ops.length > 0 && level > this.#highestLevel) {
      // As in a cluster that a second node has joined: it may have now what was taken below the level wanted.
      this.#highestLevel = level;
      for (const op of this.outbox.all()) if (op.state === 'accepted') this.outbox.ready(op);
    }
    if (level >= this.#level) {
      const name = LEVELS[level - 1] as AckLevel;
      for (const op of ops) this.#finish(op, { ok: true, level: name, stamp: op.stamp });
    } else if (this.#level <= this.#highestLevel) {
      this.#postponed.repeat(ops);
    } else {
      for (const op of ops) this.outbox.hold(op, 'accepted');
    }
  }

  /**
   * Rolls back what the server refused. What was counted waits for what was counted behind it and is on its
   * way, which holds it too: if that is taken, so is this. An object whose key has held something else goes as a value.
   */
  #refuse(refused: ReadonlyMap<PendingOp, Rejection>): void {
    const coming = sharesOf(this.outbox.all(), (op) => op.mayBeTaken);
    const wholes: PendingOp[] = [];
    const gone: PendingOp[] = [];
    for (const [op, { code }] of refused) {
      const whole = code === 'KIND_MISMATCH' ? wholeOf(op.cell) : null;
      if (whole) {
        op.cell = whole;
        wholes.push(op);
      } else if (op.by && coming.has(nameOf(op.stamp))) this.#postponed.hold(op);
      else gone.push(op);
    }
    const { otherTabs, replicasOf } = this.#settings;
    rollBack([...gone, ...otherTabs.shownOf(gone.map((op) => op.name))], replicasOf);
    for (const op of gone) this.outbox.remove(op);
    this.#recut([...wholes, ...uncount(new Set(gone), this.outbox.all())]);
    // Last: who is told may write at once, and goes on from what is shown.
    for (const op of gone) this.#finish(op, refused.get(op) as Rejection);
  }

  #finish(op: PendingOp, result: ServerResult): void {
    if (!result.ok && op.isQuiet && result.code === 'FORBIDDEN') this.#readOnly.add(entryOf(op));
    this.#drop(op, result.ok);
    op.settleServer(result);
    if (result.ok || op.isQuiet) return;
    if (result.code !== 'FORGOTTEN') this.#saver.save(voided(op));
    this.#settings.rejected(rejectedOf(op, result));
  }

  #drop(op: PendingOp, isConfirmed: boolean): void {
    this.outbox.remove(op);
    this.#saver.drop(op);
    this.#last.delete(entryOf(op));
    this.bases.remove(op);
    const replicas = this.#settings.replicasOf(op.map);
    for (const replica of replicas) replica.removePending(op.key, op, isConfirmed);
    this.#settings.otherTabs.settle(op, isConfirmed);
    const isKept = isConfirmed && (replicas.length > 0 || this.#settings.keepsCells());
    if (isKept) this.strays.taken(op, replicas, this.#settings.clock.nowMs());
    else this.#settings.settled(op.name);
    this.#settings.changed();
  }

  /**
   * Learns the time from a refusal. What was refused waits all the same: it may name what a server whose
   * clock stepped back still takes for the future.
   */
  #correct(serverMs: number): void {
    const refused = this.#fromFuture.splice(0);
    this.#settings.clock.correct(serverMs, 0);
    this.#restampFuture(serverMs);
    for (const op of refused) {
      if (op.state === 'saving') op.backsOff = true;
      else if (op.by) this.#postponed.hold(op);
    }
    this.#postponed.backOff(refused.filter((op) => op.state !== 'saving' && !op.by));
  }

  /** Stamps again what would be refused as from the future, and stores it before it is sent. */
  #restampFuture(serverMs: number): void {
    const limitMs = serverMs + this.#settings.limits().clockAheadMsMax;
    const { clock } = this.#settings;
    this.#isAhead = this.#awaited > 0 && clock.highWaterMs > limitMs;
    if (this.#isAhead) return;
    const moved = restampAll([...this.outbox.all()], clock, limitMs);
    this.#recut(moved.filter((op) => !isOrphan(op)));
    for (const op of moved.filter(isOrphan)) this.#finish(op, STALE);
  }

  /** Shows, stores and then sends operations whose cells were changed. */
  #recut(ops: readonly PendingOp[]): void {
    for (const op of ops) {
      this.outbox.hold(op, 'saving');
      op.bytes = encodeCanonical(op.key, op.cell);
      this.#saver.save(op);
      this.#settings.recut();
    }
    refresh(ops, this.#settings.replicasOf);
  }
}
