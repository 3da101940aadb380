/** What tells a stored operation from every other one. */
export interface OpName {
  readonly writer: string;
  readonly id: number;
}

/** The name as one text. */
export function keyOf({ writer, id }: OpName): string {
  return `${writer} ${id}`;
}

/** An operation as it is kept until the server has confirmed it. */
export interface StoredOp extends OpName {
  readonly map: string;
  readonly key: string;
  /** The delta in canonical form. */
  readonly cell: Uint8Array<ArrayBuffer>;
  readonly at: number;
  /** What a counter's operation adds to its share, in which what was counted before is contained. */
  readonly by?: number;
  /** The server has it, and no stored slice: it is not to be sent, but to be merged once its map is opened. With an `at` below 0 it was refused. */
  readonly isDone?: boolean;
  /** A touch that nobody asked for, as an entry was read. */
  readonly isQuiet?: boolean;
}

/** Where a partition of a map stands in a replica's log. */
export interface Position {
  /** 8 bytes, as 16 hexadecimal digits. */
  readonly storeId: string;
  readonly incarnation: number;
  readonly seq: number;
}

/** Whether a position is in the same log as another one, and before it. */
export function isBefore(position: Position, other: Position): boolean {
  if (position.storeId !== other.storeId) return false;
  return (position.incarnation - other.incarnation || position.seq - other.seq) < 0;
}

/** Whether a slice may take the place of the one that is kept. */
export function mayReplace({ position }: StoredSlice, kept: StoredSlice | undefined): boolean {
  return !(position && kept?.position && isBefore(position, kept.position));
}

/**
 * The confirmed cells of one partition of one map as one block, with the position they stand for: one
 * record, so that the two can never disagree, whichever tab wrote it.
 */
export interface StoredSlice {
  readonly map: string;
  readonly partition: number;
  readonly position: Position | null;
  readonly block: Uint8Array<ArrayBuffer>;
}

/** What is saved at one time: cells, and the operations that are now part of them. */
export interface Checkpoint {
  readonly slices: readonly StoredSlice[];
  readonly settled: readonly OpName[];
  /** The clock's greatest ms, so that a clock set back never repeats itself. */
  readonly clockMs: number;
  /** Whether it takes the place of a greater one, which a server has shown to be from the future. */
  readonly isRewound?: boolean;
}

/** Where a client keeps its outbox and its local replica. Several clients may share one. */
export interface Store {
  /**
   * Called once, first. Gives the clock's saved ms, or 0. `onDeleted` is told if somebody else has all that is kept deleted; with `isLost` if
   * that may have happened by itself, and the store goes on.
   */
  open(onDeleted?: (isLost?: boolean) => void): Promise<number>;
  /** Resolves once the operations are durable. Replaces those of the same `[writer, id]`. */
  append(ops: readonly StoredOp[]): Promise<void>;
  /** The page may be gone in the next moment, and with it what is being appended: keeps that in another way, at once. */
  leave?(): void;
  /** The writers that have operations here. */
  writers(): Promise<readonly string[]>;
  /** The operations of one writer, in the order of their ids. */
  readOps(writer: string): Promise<readonly StoredOp[]>;
  /** The blocks are kept and read bit by bit: nobody changes them any more. */
  readMap(map: string): Promise<readonly StoredSlice[]>;
  /**
   * Keeps the slices all or nothing, but for those that are of the same store and behind what is kept, as of a tab that was
   * suspended. The operations go with them or after them, never before.
   */
  commit(checkpoint: Checkpoint): Promise<void>;
  close(): Promise<void>;
  /** Deletes all that is kept, for everybody who uses it, who then needs a new store. Called once it is closed. A store without it keeps all. */
  forget?(): Promise<void>;
}
