import {
  type Checkpoint,
  keyOf,
  mayReplace,
  type Store,
  type StoredOp,
  type StoredSlice,
} from './store.ts';

/** A store that lives as long as its object. Clients that are given the same one share it. */
export class MemoryStore implements Store {
  readonly #ops: Map<string, StoredOp> = new Map();
  readonly #slices: Map<string, StoredSlice> = new Map();
  #clockMs = 0;

  async open(): Promise<number> {
    return this.#clockMs;
  }

  async append(ops: readonly StoredOp[]): Promise<void> {
    for (const op of ops) this.#ops.set(keyOf(op), op);
  }

  async writers(): Promise<readonly string[]> {
    return [...new Set(Array.from(this.#ops.values(), (op) => op.writer))];
  }

  async readOps(writer: string): Promise<readonly StoredOp[]> {
    const ops = [...this.#ops.values()].filter((op) => op.writer === writer);
    return ops.sort((a, b) => a.id - b.id);
  }

  async readMap(map: string): Promise<readonly StoredSlice[]> {
    return [...this.#slices.values()].filter((slice) => slice.map === map);
  }

  async commit(checkpoint: Checkpoint): Promise<void> {
    for (const slice of checkpoint.slices) {
      const name = `${slice.map} ${slice.partition}`;
      if (mayReplace(slice, this.#slices.get(name))) this.#slices.set(name, slice);
    }
    for (const op of checkpoint.settled) this.#ops.delete(keyOf(op));
    if (checkpoint.isRewound || this.#clockMs < checkpoint.clockMs)
      this.#clockMs = checkpoint.clockMs;
  }

  async close(): Promise<void> {}

  async forget(): Promise<void> {
    this.#ops.clear();
    this.#slices.clear();
  }
}
