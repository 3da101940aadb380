import type { LocalResult, OutboxItem, RejectedWrite, Rejection, ServerResult } from './api.ts';
import { type Cell, viewOf } from './cell.ts';
import { isTouch } from './delta.ts';
import { objectOf } from './fields-cell.ts';
import type { NewOp } from './new-op.ts';
import { compareStamps, type Stamp } from './stamp.ts';
import { areSame } from './stamped.ts';
import type { OpName } from './store.ts';
import { isPlainObject } from './value.ts';

/** An operation that the server has not confirmed. */
export interface PendingOp extends Omit<NewOp, 'cell' | 'stamp'> {
  /** Under what it is stored. */
  readonly name: OpName;
  cell: Cell;
  /** When it was made; of a counter, the name of the share that it adds to. */
  stamp: Stamp;
  /** In canonical form. */
  bytes: Uint8Array<ArrayBuffer>;
  readonly at: number;
  /** `accepted`: taken, below the level wanted; to be sent again later, or to a server that can do better. */
  state: 'saving' | 'unsent' | 'in-flight' | 'postponed' | 'accepted';
  /** Once it is stored it is postponed, as the server refused it a moment ago. */
  backsOff?: boolean;
  /** It was sent, or may have been before it was taken over, and the server has not said that it did not take it. */
  mayBeTaken: boolean;
  /** Some node has taken it, whatever another one says of it. */
  isTaken?: boolean;
  isOverruled?: boolean | undefined;
  /** It was sent while the object that it updates was still on its way. */
  mayBeEarly?: boolean;
  attempts: number;
  /** Those with which it began its last wait. */
  waitsWith?: readonly PendingOp[];
  /** The server has it at the level wanted, and no slice that is stored. */
  isDone?: boolean;
  readonly isAdopted: boolean;
  /** Made by reading: nobody need know if it is refused. */
  readonly isQuiet?: boolean;
  /** Settles by `settleServer`. */
  readonly server: Promise<ServerResult>;
  readonly settleLocal: (result: LocalResult) => void;
  readonly settleServer: (result: ServerResult | Promise<ServerResult>) => void;
}

/**
 * What goes in one frame, but for an operation that is larger itself: on a slow link each has to be answered before the connection
 * is taken for dead.
 */
export const BATCH_BYTES = 65_536;

/**
 * Which operations are unsent, and which are in flight: each is sent once, and again only when it is
 * known to be neither acknowledged nor on its way.
 */
export class OutboxState {
  readonly #ops: Map<number, PendingOp> = new Map();
  #unsent: Set<PendingOp> = new Set();
  #inFlightBytes = 0;
  /** Of the operations, by map. */
  readonly #counts: Map<string, number> = new Map();

  get size(): number {
    return this.#ops.size;
  }

  /** By `weightOf`. */
  get inFlightBytes(): number {
    return this.#inFlightBytes;
  }

  all(): IterableIterator<PendingOp> {
    return this.#ops.values();
  }

  get(id: number): PendingOp | undefined {
    return this.#ops.get(id);
  }

  /** Those in flight whose ids are in some runs, however long the runs claim to be. */
  inFlightIn(runs: readonly number[] = []): PendingOp[] {
    const found: PendingOp[] = [];
    const take = (op: PendingOp | undefined): void => {
      if (op?.state === 'in-flight') found.push(op);
    };
    for (let i = 0; i < runs.length; i += 2) {
      const first = runs[i] as number;
      const count = runs[i + 1] as number;
      if (count <= this.#ops.size) {
        for (let id = first; id < first + count; id++) take(this.#ops.get(id));
      } else {
        for (const op of this.#ops.values()) if (op.id >= first && op.id - first < count) take(op);
      }
    }
    return found;
  }

  /** Takes in an operation that is `saving`. */
  add(op: PendingOp): void {
    this.#ops.set(op.id, op);
    this.#count(op.map, 1);
  }

  /** Whether it has an operation of a map, or one that was made before some id was given out. */
  concerns(map: string, beforeId?: number): boolean {
    if (!beforeId) return this.#counts.has(map);
    for (const op of this.#ops.values()) if (op.map === map && op.id < beforeId) return true;
    return false;
  }

  #count(map: string, more: number): void {
    const count = (this.#counts.get(map) ?? 0) + more;
    if (count) this.#counts.set(map, count);
    else this.#counts.delete(map);
  }

  /** The operation may be sent, unless it was settled meanwhile. */
  ready(op: PendingOp): void {
    if (!this.#ops.has(op.id) || op.state === 'unsent') return;
    this.#land(op);
    op.state = 'unsent';
    this.#unsent.add(op);
  }

  /** The next operations to send, as many as a frame may hold, now in flight. */
  nextBatch(opsMax: number, bytesMax: number): PendingOp[] {
    const batch: PendingOp[] = [];
    let bytes = 0;
    for (const op of this.#unsent) {
      bytes += frameBytesOf(op);
      if (batch.length === opsMax || (batch.length > 0 && bytes > bytesMax)) break;
      this.#unsent.delete(op);
      op.state = 'in-flight';
      op.mayBeTaken = true;
      this.#inFlightBytes += weightOf(op);
      batch.push(op);
    }
    return batch;
  }

  /** The operation waits for its storage, a repeat or another server. */
  hold(op: PendingOp, state: 'saving' | 'postponed' | 'accepted'): void {
    this.#land(op);
    this.#unsent.delete(op);
    op.state = state;
  }

  #land(op: PendingOp): void {
    if (op.state === 'in-flight') this.#inFlightBytes -= weightOf(op);
  }

  /** The operation is done, one way or the other. */
  remove(op: PendingOp): void {
    this.hold(op, 'saving');
    if (this.#ops.delete(op.id)) this.#count(op.map, -1);
  }

  /**
   * The connection is gone: what was in flight or put off is to be sent again, first and in its order, and last what was
   * accepted, as the next node may lack it.
   */
  unsendAll(): void {
    const all = [...this.#ops.values()];
    const accepted = all.filter((op) => op.state === 'accepted');
    const unsent = all.filter((op) => op.state !== 'saving' && op.state !== 'accepted');
    this.#unsent = new Set([...unsent, ...accepted]);
    for (const op of this.#unsent) op.state = 'unsent';
    this.#inFlightBytes = 0;
  }

  list(): OutboxItem[] {
    return Array.from(this.#ops.values(), itemOf);
  }
}

/** In bytes. Of small ones a megabyte has room for more than the 10,000 that a server takes at a time, so they count as 100. */
function weightOf({ bytes }: PendingOp): number {
  return Math.max(100, bytes.length);
}

/** A server has it, or will soon. */
export function isSent(op: PendingOp): boolean {
  return op.state === 'in-flight' || op.state === 'accepted';
}

/** Of a text. No selection compares a longer one, so no right to single entries depends on it. */
const COMPARED_LENGTH_MAX = 1_024;

/**
 * Whether an operation is needless beside a later one of its entry. A write is if no server has seen it, and none takes it that refuses
 * the other: a removal or an object may be what the rights to single entries allow while they forbid what comes behind it, but for a long
 * text in one of its fields. What is too large is refused here, but for a server with lower limits that this page has not met yet.
 */
export function isCovered(
  { cell, stamp, isQuiet, mayBeTaken }: PendingOp,
  later: PendingOp,
): boolean {
  if (mayBeTaken) return false;
  if (later.isQuiet) return !!isQuiet;
  const next = later.cell;
  if (cell.kind === 'value' && next.kind === 'value') {
    return cell.value !== undefined && !isPlainObject(cell.value) && compareStamps(cell, next) < 0;
  }
  return (
    cell.kind === 'fields' &&
    next.kind === 'fields' &&
    cell.base === next.base && // null: both are updates
    compareStamps(stamp, later.stamp) < 0 &&
    areSame(cell.names, next.names) &&
    cell.values.every((it) => typeof it === 'string' && it.length > COMPARED_LENGTH_MAX)
  );
}

function itemOf(op: PendingOp): OutboxItem {
  const { id, map, key, at } = op;
  return { id, map, key, at, state: isSent(op) ? 'in-flight' : 'unsent' };
}

/** What an application is told of a refusal. */
export function rejectedOf(op: PendingOp, rejection: Rejection): RejectedWrite {
  const { by, cell, isAdopted } = op;
  const isUpdate = cell.kind === 'fields' && !cell.base;
  const value = by || (isUpdate ? objectOf(cell) : isTouch(cell) ? undefined : viewOf(cell, 0));
  return { item: itemOf(op), value, isUpdate, rejection, isAdopted };
}

/** Covers an operation's share of the frame's heads, runs and indices. */
const PER_OP_BYTES = 32;
/** A field's name stands in a table, and its index in the place of the name. */
const INDEX_BYTES = 5;

/** What an operation takes of a frame at most. */
export function frameBytesOf({ bytes, map, cell }: PendingOp): number {
  const names = cell.kind === 'fields' ? cell.names.length : 0;
  return bytes.length + map.length + PER_OP_BYTES + names * INDEX_BYTES;
}
