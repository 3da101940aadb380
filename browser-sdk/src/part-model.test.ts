import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { haltElapsed } from '../test/support/elapsed.ts';
import { mulberry32 } from '../test/support/mulberry32.ts';
import { sampled } from '../test/support/sampled.ts';
import { changeFor, isOverruled } from '../test/support/selecting.ts';
import { type Cell, merge, viewOf } from './cell.ts';
import { encodeCanonical } from './cell-writer.ts';
import { deleteDelta, setDelta, updateDelta } from './delta.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { isSelected, type Wanted } from './selection.ts';
import type { Stamp } from './stamp.ts';
import { valueCell } from './value-cell.ts';

/*
 * Whatever is written here and elsewhere, and in whichever order chunks, changes and acknowledgements come: no entry is ever
 * shown in part, and at the end each selection is what a filter finds in the whole map.
 */

const LISTS = ['home', 'work'] as const;
const KEYS = ['a', 'b', 'value'] as const;
const NOW = 1_000_000;

interface Told {
  readonly key: string;
  readonly cell: Cell;
}

/** One selection, and what is on its way to it. */
interface Reader {
  readonly replica: Replica;
  readonly wanted: Wanted;
  /** In order. */
  readonly changes: Told[];
  /** Of a snapshot: in any order. */
  readonly chunks: Told[];
}

type Own = Told & { id: number; isOverruled?: boolean };

type Random = (end: number) => number;

class Grid {
  readonly cells: Map<string, Cell> = new Map();
  readonly readers: readonly Reader[];
  readonly #random: Random;
  #stamps = 0;
  /** Own writes: on their way, then taken. */
  readonly #sent: Own[] = [];
  readonly #taken: Own[] = [];
  readonly #tellsOverruled: boolean;

  /** A server of an earlier version does not tell what is overruled, nor does one that lags. */
  constructor(random: Random, tellsOverruled: boolean) {
    this.#random = random;
    this.#tellsOverruled = tellsOverruled;
    this.readers = LISTS.map((list) => {
      const replica: Replica = new Replica(
        `todos?{"list":"${list}"}`,
        'map',
        () => NOW,
        () => {},
        () => this.readers.map((reader) => reader.replica),
      );
      return { replica, wanted: [['list', list]], changes: [], chunks: [] };
    });
    for (const key of KEYS) this.#write(key, this.#whole(key, this.#stamp('other')));
    for (const reader of this.readers) {
      reader.changes.length = 0;
      for (const [key, cell] of this.cells) {
        if (isSelected(cell, reader.wanted)) reader.chunks.push({ key, cell });
      }
    }
  }

  step(): void {
    const key = KEYS[this.#random(KEYS.length)] as string;
    const what = this.#random(10);
    if (what === 0) this.#write(key, this.#delta(key, 'other'));
    else if (what === 1) this.#writeHere(key);
    else this.move(what);
  }

  /** Something that is on its way arrives. */
  move(what: number): void {
    const { replica, changes, chunks } = this.readers[what % 2] as Reader;
    if (what < 4) this.#take();
    else if (what < 6) this.#acknowledge(true);
    else {
      const told = what < 8 ? changes.shift() : chunks.splice(this.#random(chunks.length), 1)[0];
      if (told !== undefined) replica.confirm(partitionOf(told.key), told.key, told.cell);
    }
  }

  /** All that is on its way arrives. */
  rest(): void {
    while (this.isBusy) this.move(2 + this.#random(8));
  }

  /** The time is over in which the server tells. */
  finish(): void {
    vi.advanceTimersByTime(20_000);
    for (const { replica } of this.readers) {
      replica.setStatus('synced');
      replica.expire();
    }
  }

  get isBusy(): boolean {
    const ways = this.readers.flatMap(({ changes, chunks }) => [changes, chunks]);
    return [this.#sent, this.#taken, ...ways].some((way) => way.length > 0);
  }

  #writeHere(key: string): void {
    const op = { id: 1, key, cell: this.#delta(key, 'own') };
    for (const { replica } of this.readers) replica.addPending(key, op);
    this.#sent.push(op);
  }

  #take(): void {
    const op = this.#sent.shift();
    if (op === undefined) return;
    if (this.#random(4) === 0) {
      for (const { replica } of this.readers) replica.removePending(op.key, op, false);
      return;
    }
    this.#write(op.key, op.cell);
    op.isOverruled = this.#tellsOverruled && isOverruled(op.cell, this.cells.get(op.key) as Cell);
    this.#taken.push(op);
  }

  #acknowledge(isConfirmed: boolean): void {
    const op = this.#taken.shift();
    if (op === undefined) return;
    for (const { replica } of this.readers) replica.removePending(op.key, op, isConfirmed);
  }

  #write(key: string, delta: Cell): void {
    const before = this.cells.get(key);
    const after = before === undefined ? delta : merge(before, delta);
    if (after === before) return;
    this.cells.set(key, after);
    for (const { wanted, changes } of this.readers) {
      const cell = changeFor(wanted, before, delta, after);
      if (cell) changes.push({ key, cell });
    }
  }

  #delta(key: string, writer: string): Cell {
    const stamp = this.#stamp(writer);
    const what = this.#random(6);
    if (what === 0) return deleteDelta(key === 'value' ? 'value' : 'fields', stamp);
    if (key === 'value' || what === 1) return this.#whole(key, stamp);
    const fields = what < 4 ? { list: this.#list() } : { text: this.#random(9) };
    return updateDelta(fields, stamp, DEFAULT_LIMITS);
  }

  #whole(key: string, stamp: Stamp): Cell {
    const entry = { list: this.#list(), text: this.#random(9) };
    if (key === 'value') return valueCell(stamp, entry, FOREVER);
    return setDelta(entry, stamp, FOREVER, DEFAULT_LIMITS);
  }

  /** One is open nowhere. */
  #list(): string {
    return LISTS[this.#random(LISTS.length + 1)] ?? 'other';
  }

  /** Never the same twice, but not always later than the one before. */
  #stamp(writer: string): Stamp {
    const counter = this.#stamps++;
    return { ms: NOW + counter - this.#random(5), counter, writer };
  }
}

/** Whether all that is shown is counted, and whole. */
function isSound(replica: Replica): boolean {
  const shown = [...replica.entries()];
  const areWhole = shown.every(([, value]) => Object.hasOwn(value as object, 'text'));
  return areWhole && replica.size === shown.length;
}

function bytesOf([key, cell]: readonly [string, Cell]): string {
  return `${encodeCanonical(key, cell)}`;
}

describe('selections of a map', () => {
  it('end as what a filter finds in it, never show a part of an entry, nor one twice once all has come', () => {
    const law = fc.property(
      fc.integer(),
      fc.integer({ min: 0, max: 80 }),
      fc.boolean(),
      (seed, steps, tells) => {
        const grid = new Grid(mulberry32(seed), tells);
        for (let i = 0; i < steps; i++) {
          grid.step();
          if (!grid.readers.every(({ replica }) => isSound(replica))) throw new Error('in part');
        }
        grid.rest();
        const shown = grid.readers.flatMap(({ replica }) =>
          [...replica.entries()].map(([key]) => key),
        );
        expect(shown.sort()).toEqual([...new Set(shown)]);
        grid.finish();
        for (const { replica, wanted } of grid.readers) {
          const selected = [...grid.cells].filter(([, cell]) => isSelected(cell, wanted));
          const kept = replica.slices.flatMap(({ cells }) => [...cells]);
          expect(kept.map(bytesOf).sort()).toEqual(selected.map(bytesOf).sort());
          const seen = selected.map(([key, cell]) => [key, viewOf(cell, NOW)]);
          expect(new Map(replica.entries())).toEqual(new Map(seen as [string, unknown][]));
          expect(replica.size).toBe(selected.length);
        }
      },
    );
    haltElapsed();
    fc.assert(law, { numRuns: sampled(1_000) });
  });

  it('are what a filter finds once all has come, without a wait, where they are told what is overruled', () => {
    const law = fc.property(fc.integer(), fc.integer({ min: 0, max: 80 }), (seed, steps) => {
      const grid = new Grid(mulberry32(seed), true);
      for (let i = 0; i < steps; i++) grid.step();
      grid.rest();
      for (const { replica, wanted } of grid.readers) {
        const selected = [...grid.cells].filter(([, cell]) => isSelected(cell, wanted));
        const seen = selected.map(([key, cell]) => [key, viewOf(cell, NOW)] as const);
        expect(new Map(replica.entries())).toEqual(new Map(seen));
      }
    });
    haltElapsed();
    fc.assert(law, { numRuns: sampled(1_000) });
  });
});
