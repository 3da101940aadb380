import { entryOf } from './bases.ts';
import { type Cell, lifeOf, restamp } from './cell.ts';
import type { HybridClock } from './clock.ts';
import type { Share } from './counter-cell.ts';
import { isTouch, stampOfDelta } from './delta.ts';
import { isSent, type PendingOp } from './outbox.ts';
import { recount } from './shares.ts';
import { compareStamps, nameOf, type Stamp } from './stamp.ts';

/**
 * Gives new stamps to the operations that are further ahead than `limitMs`, in their order, after a
 * wall clock turned out to be wrong. References follow: a remove goes on naming the tag it has seen, and
 * what was added to one share of a counter goes to one share. What was sent keeps its stamps, because the
 * server may have taken them. Gives what was changed.
 */
export function restampAll(
  ops: readonly PendingOp[],
  clock: HybridClock,
  limitMs: number,
): PendingOp[] {
  const touches = ops.filter((op) => !isSent(op) && isTouchedAfter(op, limitMs));
  // It keeps the stamp of the entry that it touches.
  for (const op of touches)
    op.cell = restamp(
      op.cell,
      (stamp) => stamp,
      () => limitMs,
    );
  // No new stamp is earlier than what a server has: one up to there would only overtake others.
  const future = movable(ops, Math.max(limitMs, clock.seenMs));
  if (future.length === 0 && clock.highWaterMs <= limitMs) return touches;
  clock.rewind();
  const moving = new Set(future);
  const staying = ops.filter((op) => !moving.has(op)).map((op) => op.stamp);
  for (const { ms, counter } of staying.sort(compareStamps)) {
    // The clock may be ahead of the limit by what it has seen, and must not give out again what is in use there.
    if (ms <= Math.max(limitMs, clock.highWaterMs)) clock.observe(ms, counter);
  }
  const renamed: Map<string, Stamp> = new Map();
  const shares: Map<Stamp, Share> = new Map();
  for (const op of future.sort((a, b) => compareStamps(a.stamp, b.stamp) || a.id - b.id)) {
    const name = nameOf(op.stamp);
    const stamp = renamed.get(name) ?? clock.next();
    renamed.set(name, stamp);
    if (op.by) {
      recount(op, stamp, shares);
      continue;
    }
    // In the millisecond of its object a touch would be an object without fields.
    const touchedMs = stamp.ms + +isTouch(op.cell);
    op.cell = restamp(
      op.cell,
      (old) => renamed.get(nameOf(old)) ?? old,
      (ms) => (ms > limitMs ? touchedMs : ms),
    );
    op.stamp = stamp;
  }
  return [...touches, ...future];
}

/** Whether it was stamped anew and touches what was not: another tab has set that, and moves it. Under the old stamp it would replace the entry. */
export function isOrphan({ cell, stamp }: PendingOp): boolean {
  return lifeOf(cell).idleMs !== 0 && stampOfDelta(cell, '').ms > stamp.ms;
}

/** With less of a lag what is not moved is neither refused as stale, nor is a share of a counter over. */
const FAR_MS = 3_600_000;

/**
 * Moves operations, of which no server has anything; but unless they are far behind not those whose names another tab may have used.
 * Gives what was changed.
 */
export function postdateAll(
  ops: readonly PendingOp[],
  byMs: number,
  shown: (op: PendingOp) => Cell | undefined,
): PendingOp[] {
  // Each entry once: a set may have as many tags as there are operations.
  const stays: Map<string, boolean> = new Map();
  const moving = ops.filter((op) => {
    const entry = entryOf(op);
    if (!stays.has(entry)) stays.set(entry, byMs < FAR_MS && isNamed(op, shown(op) ?? op.cell));
    return !stays.get(entry);
  });
  for (const op of moving) postdate(op, byMs);
  return moving;
}

/** Under a new name a tag that was removed would be back, and a share that another tab has taken over would count again. */
function isNamed({ stamp: { writer } }: PendingOp, cell: Cell): boolean {
  if (cell.kind !== 'or') return cell.kind === 'counter';
  return cell.tags.some(({ removedMs, stamp }) => removedMs && stamp.writer === writer);
}

/** With all that it names of its writer. */
function postdate(op: PendingOp, byMs: number): void {
  const { writer } = op.stamp;
  const later = (stamp: Stamp): Stamp =>
    stamp.writer === writer ? { ...stamp, ms: stamp.ms + byMs } : stamp;
  op.cell = restamp(op.cell, later, (ms) => ms + byMs);
  op.stamp = later(op.stamp);
}

function isTouchedAfter({ cell, stamp }: PendingOp, ms: number): boolean {
  return stamp.ms <= ms && lifeOf(cell).touchedMs > ms;
}

/**
 * What may get a new stamp. A share or a tag under a new name counts again, so it keeps its name as long as
 * the server may have taken it, and with it whatever else has the name.
 */
function movable(ops: readonly PendingOp[], limitMs: number): PendingOp[] {
  const staying: Set<string> = new Set();
  const stay = (op: PendingOp): void => {
    for (const name of namesIn(op)) staying.add(name);
    // It moves once it is refused, and would then be later than what was written behind it.
    if (op.stamp.ms > limitMs && lifeOf(op.cell).idleMs !== 0) staying.add(entryOf(op));
  };
  for (const op of ops) if (isSent(op) || op.mayBeTaken) stay(op);
  let moving = ops.filter((op) => op.stamp.ms > limitMs && !isSent(op));
  for (;;) {
    const tied = new Set(
      moving.filter((op) => [entryOf(op), ...namesIn(op)].some((name) => staying.has(name))),
    );
    if (tied.size === 0) return moving;
    tied.forEach(stay);
    moving = moving.filter((op) => !tied.has(op));
  }
}

/** The share of a counter, the tags that an operation adds or removes, or the entry that it touches or that may be touched. */
function namesIn(op: PendingOp): string[] {
  if (op.by || lifeOf(op.cell).idleMs !== 0) return [nameOf(stampOfDelta(op.cell, ''))];
  return op.cell.kind === 'or' ? op.cell.tags.map((tag) => nameOf(tag.stamp)) : [];
}
