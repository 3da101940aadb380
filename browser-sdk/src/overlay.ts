import { entryOf } from './bases.ts';
import type { PendingOp } from './outbox.ts';
import type { Replica } from './replica.ts';

/* Operations as all open replicas of their map show them. */

type ReplicasOf = (map: string) => readonly Replica[];

/** Tells of it once it is shown everywhere: who is told may write at once. */
export function show(op: PendingOp, replicasOf: ReplicasOf): void {
  const changed = replicasOf(op.map).filter((replica) => replica.addPending(op.key, op));
  for (const { written } of changed) written.tell(op.key);
}

/** Shows no more what some operations have written. */
export function rollBack(ops: readonly PendingOp[], replicasOf: ReplicasOf): void {
  for (const op of ops) for (const replica of replicasOf(op.map)) replica.lift(op.key, op);
  refresh(ops, replicasOf);
}

/** Shows their entries anew, each once: that costs as much as lies over it, which may be thousands. */
export function refresh(ops: readonly PendingOp[], replicasOf: ReplicasOf): void {
  for (const { map, key } of new Map(ops.map((op) => [entryOf(op), op])).values()) {
    for (const replica of replicasOf(map)) replica.refresh(key);
  }
}
