import type { Cell } from './cell.ts';
import { CellTable } from './cell-table.ts';
import type { Position } from './store.ts';

/** One partition of one map: what the server has confirmed, and how far. */
export class Slice {
  readonly cells: CellTable = new CellTable();
  position: Position | null = null;
  /** Everything behind the position has come on this connection, so deltas may move it. */
  isCaughtUp = false;
  /** Whether the position went back on this connection, which chunks that go on from the stated one do not know. */
  hasGoneBack = false;
  /** This client has written to it: another replica than the one that is read may have taken that. */
  hasOwnWrites = false;
  /** The frontier at which it was pruned last. */
  prunedMs = 0;
  /** Who must know of changes that come while this partition is repaired. */
  observer: ((key: string, cell: Cell) => void) | null = null;
}
