import { counted, counterCell, type Share, type Sums, ZERO } from './counter-cell.ts';
import type { PendingOp } from './outbox.ts';
import { nameOf, type Stamp } from './stamp.ts';

/*
 * Operations of one counter's share hang together: each holds all that was counted before it. So they get
 * a new stamp together or not at all, and what is refused is taken out of those behind it.
 */

/** The names of the shares of some operations. */
export function sharesOf(
  ops: Iterable<PendingOp>,
  isMeant: (op: PendingOp) => boolean,
): ReadonlySet<string> {
  const names: Set<string> = new Set();
  for (const op of ops) if (op.by && isMeant(op)) names.add(nameOf(op.stamp));
  return names;
}

/** Those that were accepted, and behind them those that they contain, which are accepted with them. */
export function withContained(accepted: PendingOp[], all: Iterable<PendingOp>): PendingOp[] {
  const lastIds: Map<string, number> = new Map();
  for (const op of accepted) {
    const name = nameOf(op.stamp);
    if (op.by) lastIds.set(name, Math.max(op.id, lastIds.get(name) ?? 0));
  }
  if (lastIds.size === 0) return accepted;
  const contained = [...all].filter((op) => op.by && op.id < (lastIds.get(nameOf(op.stamp)) ?? 0));
  return [...new Set([...accepted, ...contained])];
}

/** Counts an operation anew in the share of its new stamp. `shares` has what those before it have counted. */
export function recount(op: PendingOp, stamp: Stamp, shares: Map<Stamp, Share>): void {
  const share = counted(shares.get(stamp) ?? { stamp, ...ZERO }, op.by);
  shares.set(stamp, share);
  op.cell = counterCell(null, [share]);
  op.stamp = stamp;
}

/** Takes what was refused out of the operations behind it. Gives those that were changed. */
export function uncount(refused: ReadonlySet<PendingOp>, rest: Iterable<PendingOp>): PendingOp[] {
  const gone: Map<string, Sums> = new Map();
  const changed: PendingOp[] = [];
  const all = [...refused, ...rest].filter((op) => op.by).sort((a, b) => a.id - b.id);
  for (const op of all) {
    const name = nameOf(op.stamp);
    const sums = gone.get(name) ?? ZERO;
    if (refused.has(op)) {
      gone.set(name, counted({ stamp: op.stamp, ...sums }, op.by));
    } else if (sums !== ZERO && op.cell.kind === 'counter') {
      op.cell = counterCell(
        null,
        op.cell.shares.map(({ stamp, plus, minus }) => ({
          stamp,
          plus: plus - sums.plus,
          minus: minus - sums.minus,
        })),
      );
      changed.push(op);
    }
  }
  return changed;
}
