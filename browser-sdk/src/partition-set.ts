import { PARTITIONS } from './partition.ts';

/** Some of the partitions. To add one again, as every merge does, costs next to nothing. */
export class PartitionSet {
  readonly #has: Uint8Array = new Uint8Array(PARTITIONS);
  size = 0;

  has(partition: number): boolean {
    return this.#has[partition] === 1;
  }

  add(partition: number): void {
    if (this.has(partition)) return;
    this.#has[partition] = 1;
    this.size++;
  }

  delete(partition: number): void {
    if (!this.has(partition)) return;
    this.#has[partition] = 0;
    this.size--;
  }

  *[Symbol.iterator](): IterableIterator<number> {
    for (let it = 0; it < PARTITIONS; it++) if (this.has(it)) yield it;
  }
}
