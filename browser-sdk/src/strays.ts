import type { Cell } from './cell.ts';
import { encodeCanonical } from './cell-writer.ts';
import { deleteDelta } from './delta.ts';
import { join, touchesNothing } from './join.ts';
import type { PendingOp } from './outbox.ts';
import type { Replica } from './replica.ts';

/** Who comes so late is not asked any more: what was removed since may be forgotten. */
const KEPT_MS = 7 * 86_400_000;
/** For how long a confirmed write of another tab is merged into what is loaded: later it may be in a slice, and written over there. */
export const BORROWED_MS = 60_000;
/** Beyond that some go: they only serve a page that has no network. */
const OPS_MAX = 5_000;

/** Until when an operation is merged, and whether its record is another tab's to delete. */
type Term = readonly [untilMs: number, isBorrowed?: boolean | undefined];

/**
 * Operations that the server has while no slice of this browser does, as their map is not loaded here, nor a selection of it. They stay
 * stored until a slice can take them, or what a person wrote would be gone the next time that there is no network. What a selection has
 * taken it keeps as far as it is selected there: another one that was not open learns of it from the server.
 */
export class Strays {
  /** As they came, which is not by age where they were taken over. */
  readonly #ops: Map<PendingOp, Term> = new Map();
  readonly #save: (op: PendingOp) => void;
  readonly #settled: (op: PendingOp) => void;

  /** `settled` is told of each whose record may go with the next checkpoint. */
  constructor(save: (op: PendingOp) => void, settled: (op: PendingOp) => void) {
    this.#save = save;
    this.#settled = settled;
  }

  /** The server has an operation. The replicas are those that are open of its map. */
  taken(op: PendingOp, replicas: readonly Replica[], nowMs: number): void {
    for (const replica of replicas) replica.keepTaken(op.key);
    if (areLoaded(replicas)) {
      this.#settled(op);
    } else {
      op.isDone = true;
      this.#save(op);
      this.#keep(op, [nowMs + KEPT_MS]);
    }
  }

  /** An operation that was kept so, as by an earlier page. */
  add(op: PendingOp, replicas: readonly Replica[], nowMs: number, isBorrowed?: boolean): void {
    if (nowMs - op.at > KEPT_MS) this.#settled(op);
    else if (areLoaded(replicas)) this.#join([op], replicas);
    else this.#keep(op, [nowMs + (isBorrowed ? BORROWED_MS : KEPT_MS), isBorrowed]);
  }

  /**
   * Merges them into a replica that is loaded, before it is subscribed. With the last of those that are open of its map they are merged
   * into all, and go.
   */
  join(loaded: Replica, replicas: readonly Replica[]): void {
    for (const [op, [untilMs]] of this.#ops) if (loaded.nowMs() > untilMs) this.#giveUp(op);
    const ops = [...this.#ops.keys()].filter((op) => op.map === loaded.map);
    if (areLoaded(replicas)) this.#join(ops, replicas);
    else merge(ops, loaded);
  }

  #keep(op: PendingOp, term: Term): void {
    const [first = op] = this.#ops.set(op, term).keys();
    if (this.#ops.size > OPS_MAX) this.#giveUp(first);
  }

  #giveUp(op: PendingOp): void {
    const [, isBorrowed] = this.#ops.get(op) as Term;
    this.#ops.delete(op);
    if (!isBorrowed) this.#settled(op);
  }

  #join(ops: readonly PendingOp[], replicas: readonly Replica[]): void {
    for (const replica of replicas) merge(ops, replica);
    for (const op of ops) {
      this.#ops.delete(op);
      this.#settled(op);
    }
  }
}

/**
 * Each entry once, as that costs as much as lies over it. None once the server is asked: it brings them if it has them, and if they are
 * removed and forgotten only a comparison tells, for which it is too late.
 */
function merge(ops: readonly PendingOp[], replica: Replica): void {
  if (replica.isAsked) return;
  const cells = new Map<string, Cell>();
  for (const { key, cell } of ops) {
    const before = cells.get(key);
    const isBare = touchesNothing(before, cell) && touchesNothing(replica.cell(key), cell);
    if (!isBare) cells.set(key, join(before, cell));
  }
  for (const [key, cell] of cells) replica.take(key, cell);
}

/**
 * What is stored over a refused operation until a checkpoint deletes it: one that is done, and too old to be merged by any clock. So it goes
 * no later than what a listener writes in its place is stored, or the next page would tell of it again. Its cell is small, as both are stored or neither.
 */
export function voided(op: PendingOp): PendingOp {
  const bytes = encodeCanonical(op.key, deleteDelta('value', op.stamp));
  return { ...op, bytes, isDone: true, at: -2 * KEPT_MS };
}

function areLoaded(replicas: readonly Replica[]): boolean {
  return replicas.length > 0 && replicas.every((replica) => replica.status !== 'loading');
}
