import type { Cell } from './cell.ts';
import type { CellTable } from './cell-table.ts';
import { type FieldsCell, pruneFields } from './fields-cell.ts';
import { join, overlay } from './join.ts';
import { partitionOf } from './partition.ts';
import { mayBeForgotten } from './receding.ts';
import type { Replica } from './replica.ts';
import { isSelected, type Wanted } from './selection.ts';
import type { Slice } from './slice.ts';
import { compareStamps } from './stamp.ts';

/** As many as may leave at a time. */
const DEPARTED_MAX = 10_000;

interface Departed {
  readonly cell: Cell;
  readonly partition: number;
  /** All that the entry was is here, so it may be shown if a write brings it back. */
  readonly isWhole: boolean;
}

/**
 * Which entries of a map a selection has, and what came for it of others. A change may come before its entry, or behind
 * what was read later: merged with what is here neither brings back what has gone nor misses anything.
 */
export class Part {
  readonly #wanted: Wanted;
  readonly #siblings: () => Iterable<Replica>;
  /** The oldest first. */
  readonly #departed: Map<string, Departed> = new Map();

  /** `siblings` gives all replicas that are open of the map. */
  constructor(wanted: Wanted, siblings: () => Iterable<Replica>) {
    this.#wanted = wanted;
    this.#siblings = siblings;
  }

  has(cell: Cell): boolean {
    return isSelected(cell, this.#wanted);
  }

  departed(key: string): Cell | undefined {
    return this.#departed.get(key)?.cell;
  }

  /**
   * What is known of an entry that is not selected, to be merged with a cell of it. To one that comes whole nothing is added that the
   * frontier has passed: nobody has told of its removal, of which the server may keep no trace by now.
   */
  before(key: string, cell: Cell, frontierMs: number): Cell | undefined {
    const departed = this.departed(key);
    if (departed?.kind !== 'fields' || !departed.stamps || !this.has(cell)) return departed;
    if ((departed.base?.stamp.ms ?? 0) > frontierMs) return departed;
    // Without a base no old field stays.
    return pruneFields({ ...departed, base: null }, frontierMs) ?? undefined;
  }

  /**
   * Changes come in their order, so an entry that one brings back is whole: a field that it lacks is removed, whatever frontier is known.
   * What has no base has not left, but come before its chunk, and is still needed for that.
   */
  onLive(key: string, cell: Cell): void {
    const departed = this.departed(key) as Partial<FieldsCell> | undefined;
    if (departed?.base !== null && this.has(cell)) this.#departed.delete(key);
  }

  /** What is known of an entry, if nothing of it is missing. */
  whole(cells: CellTable, key: string): Cell | undefined {
    const departed = this.#departed.get(key);
    return cells.get(key) ?? (departed?.isWhole ? departed.cell : undefined);
  }

  /** What the open replicas of the map have confirmed of an entry, selected or not. */
  known(partition: number, key: string): Cell | undefined {
    let known: Cell | undefined;
    for (const { slices, part } of this.#siblings()) {
      const { cells } = slices[partition] as Slice;
      const cell = cells.get(key) ?? part?.whole(cells, key);
      if (cell) known = join(known, cell);
    }
    return known;
  }

  /** What to show of an entry with own writes, if it has left: nothing, unless all that it is now is known. */
  behind(key: string, cell: Cell): Cell {
    const departed = this.departed(key);
    if (!departed) return cell;
    // Not for fields: of these a part has come, which is not to be taken for a whole value.
    const all = departed.kind === 'value' ? overlay(departed, cell) : join(departed, cell);
    return all.kind === 'value' || isStillWhole(cell, all) ? all : departed;
  }

  /**
   * Puts a cell where it belongs. Gives what the selection has now.
   *
   * @param isWritten own writes lie over the entry. If they have lost, the selection that they would have moved it to is told nothing, so
   * it looks here.
   */
  set(cells: CellTable, key: string, cell: Cell, isWritten: boolean): Cell | undefined {
    const before = this.whole(cells, key);
    this.#departed.delete(key);
    if (this.has(cell)) {
      cells.set(key, cell);
      if (isWritten) {
        // Only those that show it, as each looks at all others.
        for (const sibling of this.#siblings())
          if (!sibling.slices[partitionOf(key)]?.cells.get(key) && sibling.get(key)) {
            sibling.keepTaken(key);
            sibling.refresh(key);
          }
      }
      return cell;
    }
    cells.delete(key);
    this.#departed.set(key, {
      cell,
      partition: partitionOf(key),
      isWhole: isStillWhole(before, cell),
    });
    const [oldest] = this.#departed.keys();
    if (this.#departed.size > DEPARTED_MAX) this.#departed.delete(oldest as string);
    return undefined;
  }

  /** Forgets what the frontier of a partition has passed, as nobody tells what becomes of it. */
  prune(partition: number, frontierMs: number): void {
    for (const [key, it] of this.#departed) {
      if (it.partition === partition && mayBeForgotten(it.cell, frontierMs))
        this.#departed.delete(key);
    }
  }
}

/** That an entry has left is told without most of its fields: they are missing if it was set anew, and all of a value is. */
function isStillWhole(before: Cell | undefined, now: Cell): boolean {
  const old = before?.kind === 'fields' && before.base;
  const base = now.kind === 'fields' && now.base;
  return !!base && (!base.present || (!!old && !compareStamps(old.stamp, base.stamp)));
}
