import { entryOf } from './bases.ts';
import type { PendingOp } from './outbox.ts';
import type { Replica } from './replica.ts';

type ReplicasOf = (map: string) => readonly Replica[];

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
