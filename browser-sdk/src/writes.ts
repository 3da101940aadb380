import type { RejectedWrite, Rejection, ServerResult, Write } from './api.ts';
import { type Cell, isVisible } from './cell.ts';
import type { HybridClock } from './clock.ts';
import { touchDelta } from './delta.ts';
import { invalidValue, rejectionOf, TopGunError } from './error.ts';
import { isKey, type Limits } from './limits.ts';
import type { PendingOp } from './outbox.ts';
import type { Replica } from './replica.ts';
import type { Sender } from './sender.ts';
import { compareStamps, type Stamp } from './stamp.ts';
import { isPlainObject, normalize } from './value.ts';

/** Makes the delta of a call from the cell that is there, or null if there is nothing to change; throws a `TopGunError`. */
export type DeltaMaker = (stamp: Stamp, limits: Limits, cell: Cell | undefined) => Cell | null;

/** Turns the calls of an application into operations; what is wrong becomes a typed result. */
export class Writes {
  readonly #clock: HybridClock;
  readonly #sender: Sender;
  readonly #limits: () => Limits;
  readonly #rejected: (write: RejectedWrite) => void;
  #isClosed = false;
  /** Of a refusal: a listener that writes again would be told without end. */
  #isTelling = false;
  /** What was written before what this browser has kept was loaded, and where. */
  readonly #waiting: Map<Promise<unknown>, Replica> = new Map();

  constructor(
    clock: HybridClock,
    sender: Sender,
    limits: () => Limits,
    rejected: (write: RejectedWrite) => void,
  ) {
    this.#clock = clock;
    this.#sender = sender;
    this.#limits = limits;
    this.#rejected = rejected;
  }

  /** Takes no more; resolves once all that was taken is written. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#waiting.keys());
  }

  /** Whether writes wait for it to be loaded. */
  waitsFor(replica: Replica): boolean {
    return [...this.#waiting.values()].includes(replica);
  }

  /** Behind those that have waited, too: a listener may hear first that the map is loaded. */
  #waits(replica: Replica): boolean {
    return replica.status === 'loading' || this.waitsFor(replica);
  }

  /** `by` is what is added to a counter. */
  submit(replica: Replica, key: string, make: DeltaMaker, by = 0): Write {
    const id = this.#sender.nextId();
    const maker = this.#isClosed ? refuseAsClosed : make;
    return { id, ...this.#write(id, replica, key, this.#clock.next(), maker, by) };
  }

  /** What follows from reading an entry. */
  touch(replica: Replica, key: string): void {
    if (this.#isClosed) return;
    const stamp = this.#clock.next();
    const cell = touchDelta(replica.cell(key), stamp.ms);
    const id = this.#sender.nextId();
    if (cell) this.#sender.touch({ id, map: replica.map, key, cell, stamp, by: 0 }, replica);
  }

  /** What was passed in for a write that may wait until its map is loaded: a copy then, as the application may change it meanwhile. */
  asOfNow(replica: Replica, input: unknown): unknown {
    if (!this.#waits(replica)) return input;
    try {
      const copy = normalize(input, this.#limits().depthMax + 1);
      // With the fields that are `undefined`: an update removes these.
      return isPlainObject(input) ? { ...input, ...(copy as object) } : copy;
    } catch {
      return input; // which is refused when it is written
    }
  }

  /** As `submit`, stamped now, but made once the kept cells are loaded. */
  submitWhenLoaded(replica: Replica, key: string, make: DeltaMaker): Write {
    if (this.#isClosed || !this.#waits(replica)) return this.submit(replica, key, make);
    const id = this.#sender.nextId();
    const made = this.#clock.next();
    const { postdatedMs } = this.#clock;
    const written = replica.loaded.promise.then(() => {
      this.#waiting.delete(written);
      const stamp = { ...made, ms: made.ms + this.#clock.postdatedMs - postdatedMs };
      const cell = replica.cell(key);
      // It has lost against an object that was set meanwhile; but at a server a value takes the place of one of its millisecond.
      if (cell?.kind === 'value' && isPlainObject(cell.value) && compareStamps(cell, stamp) > 0)
        return nothingToDo(stamp);
      return this.#write(id, replica, key, stamp, make, 0);
    });
    this.#waiting.set(written, replica);
    void this.#sender.expect(written);
    return {
      id,
      local: written.then((write) => write.local),
      server: written.then((write) => write.server),
    };
  }

  #write(
    id: number,
    replica: Replica,
    key: string,
    stamp: Stamp,
    make: DeltaMaker,
    by: number,
  ): Omit<Write, 'id'> {
    try {
      const delta = this.#deltaOf(replica, key, stamp, make);
      if (!delta) return nothingToDo(stamp, this.#lastRemoval(replica, key));
      return this.#sender.submit({ id, map: replica.map, key, cell: delta, stamp, by });
    } catch (error) {
      if (!(error instanceof TopGunError)) throw error;
      const rejection = rejectionOf(error);
      const item = { id, map: replica.map, key, state: 'unsent', at: stamp.ms } as const;
      if (!this.#isTelling) {
        this.#isTelling = true;
        this.#rejected({ item, rejection, isAdopted: false });
        this.#isTelling = false;
      }
      return refused(rejection);
    }
  }

  /** Of a value or from a set, among what the server has not confirmed. */
  #lastRemoval(replica: Replica, key: string): PendingOp | undefined {
    return (replica.isPending(key) ? [...this.#sender.outbox.all()] : []).findLast(
      (op) =>
        op.key === key &&
        op.map === replica.map &&
        op.cell.kind !== 'fields' &&
        !isVisible(op.cell, 0),
    );
  }

  #deltaOf(replica: Replica, key: string, stamp: Stamp, make: DeltaMaker): Cell | null {
    const limits = this.#limits();
    if (!isKey(key, limits.keyBytesMax)) {
      throw new TopGunError('INVALID_KEY', `a key is a text of 1 to ${limits.keyBytesMax} bytes`);
    }
    const cell = replica.cell(key);
    const delta = made(make, stamp, limits, cell);
    if (!cell || !delta || cell.kind === delta.kind) return delta;
    if (cell.kind === 'fields' && delta.kind === 'value') return delta; // which replaces it
    throw new TopGunError('KIND_MISMATCH', `the key holds a ${cell.kind}, not a ${delta.kind}`);
  }
}

/** What an application passes in may throw when it is read, as a getter or a proxy does. */
function made(make: DeltaMaker, ...from: Parameters<DeltaMaker>): Cell | null {
  try {
    return make(...from);
  } catch (error) {
    if (error instanceof TopGunError) throw error;
    throw invalidValue(String(error));
  }
}

function refuseAsClosed(): never {
  throw new TopGunError('CLOSED', 'the client is closed');
}

function refused(rejection: Rejection): Omit<Write, 'id'> {
  return { local: Promise.resolve(rejection), server: Promise.resolve(rejection) };
}

/** As a remove of what is not there: done at every level, unless a removal may be why. Then it goes as that one does. */
function nothingToDo(stamp: Stamp, removal?: PendingOp): Omit<Write, 'id'> {
  const done: ServerResult = { ok: true, level: 'replicated', stamp };
  return { local: Promise.resolve({ ok: true }), server: removal?.server ?? Promise.resolve(done) };
}
