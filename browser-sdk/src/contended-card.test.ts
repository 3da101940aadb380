import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mulberry32 } from '../test/support/mulberry32.ts';
import { changeFor, isOverruled } from '../test/support/selecting.ts';
import { type Cell, merge, viewOf } from './cell.ts';
import { deleteDelta, setDelta, updateDelta } from './delta.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { isSelected, type Wanted } from './selection.ts';
import type { Stamp } from './stamp.ts';
import { valueCell } from './value-cell.ts';

/* Laws of what two lists show of a card that somebody else writes, too, however late that is told. */

const KEY = 'milk';
const NOW = 1_000_000;
const OPEN = ['todo', 'doing'];

type Delta = (stamp: Stamp) => Cell;

class History {
  readonly log: string[] = [];
  readonly #lists: readonly { replica: Replica; wanted: Wanted }[];
  readonly #random: (end: number) => number;
  readonly #isValue: boolean;
  readonly #names: readonly string[];
  readonly #sent: { id: number; cell: Cell; isOverruled?: boolean }[] = [];
  readonly #changes: (() => void)[] = [];
  #entry: Cell | undefined;
  #own: Cell | undefined;
  /** Texts are ever greater numbers: none below this is left of what this client has written over. */
  #ownText = 0;
  #ms = NOW;

  constructor(seed: number, isValue: boolean, names: readonly string[]) {
    this.#random = mulberry32(seed);
    this.#isValue = isValue;
    this.#names = names;
    const siblings = (): Replica[] => this.#lists.map(({ replica }) => replica);
    this.#lists = OPEN.map((list) => ({
      replica: new Replica(
        `todos?{"list":"${list}"}`,
        'map',
        () => NOW,
        () => {},
        siblings,
      ),
      wanted: [['list', list]],
    }));
    this.#take(this.set('todo')(this.#stamp('other')));
    this.rest();
  }

  contend(): void {
    if (this.#random(4) === 0) this.#take(this.#any()(this.#stamp('other')));
    else this.#goOnAlone();
  }

  contendForAWhile(): void {
    for (let steps = this.#random(20); steps > 0; steps--) this.contend();
  }

  write(delta: Delta): void {
    const text = this.log.length;
    const op = { id: 1, cell: delta(this.#stamp('own')) };
    const { cell } = op;
    if (cell.kind !== 'fields' || cell.base || cell.names.includes('text')) this.#ownText = text;
    for (const { replica } of this.#lists) replica.addPending(KEY, op);
    this.#sent.push(op);
    this.#own = this.#withOwn(op.cell);
  }

  set(list: string): Delta {
    const card = { list, text: this.log.length };
    return (stamp) => {
      this.log.push(`set ${JSON.stringify(card)}`);
      return this.#isValue
        ? valueCell(stamp, card, FOREVER)
        : setDelta(card, stamp, FOREVER, DEFAULT_LIMITS);
    };
  }

  /** As a list does that may know nothing of a value: then it writes an object, which is refused and sent again as one. */
  expectShowsWhatItSets(): void {
    const card = { list: 'todo', text: this.log.length };
    const [todos, doings] = this.#lists.map(({ replica }) => replica);
    const cell = setDelta(card, this.#stamp('own'), FOREVER, DEFAULT_LIMITS, todos?.cell(KEY));
    const op = { id: 1, cell };
    for (const { replica } of this.#lists) replica.addPending(KEY, op);
    this.#expect(todos?.get(KEY), card);
    this.#expect(doings?.get(KEY), undefined);
  }

  rest(): void {
    this.#answer();
    for (const tell of this.#changes.splice(0)) tell();
    this.log.push('tell all');
  }

  expectNoneOlder(): void {
    for (const { replica } of this.#lists) {
      // An update of a value writes all of that back, shown or not.
      const known = this.#isValue && replica.cell(KEY);
      const card = (known ? viewOf(known, NOW) : replica.get(KEY)) as { text: number } | undefined;
      if (card && card.text < this.#ownText) this.#expect(card, undefined);
    }
  }

  expectShowsAll(): void {
    const all = this.#withOwn(this.#entry as Cell);
    for (const { replica, wanted } of this.#lists)
      this.#expect(replica.get(KEY), isSelected(all, wanted) ? viewOf(all, NOW) : undefined);
  }

  expectReadsItsWrites(): void {
    for (let step = 0; step < 20; step++) {
      this.expectShowsAll();
      this.#goOnAlone();
    }
  }

  #expect(shown: unknown, wanted: unknown): void {
    expect(shown, this.log.join(' ')).toEqual(wanted);
  }

  #goOnAlone(): void {
    const what = this.#random(3);
    if (what === 0) this.write(this.#any());
    else if (what === 1) this.#answer();
    else if (this.#changes.length) {
      this.#changes.shift()?.();
      this.log.push('tell');
    }
  }

  #answer(): void {
    for (const op of this.#sent.splice(0)) {
      op.isOverruled = isOverruled(op.cell, this.#take(op.cell));
      this.log.push(op.isOverruled ? 'overruled' : 'stands');
      for (const { replica } of this.#lists) replica.removePending(KEY, op, true);
    }
  }

  #take(delta: Cell): Cell {
    const before = this.#entry;
    const after = before ? merge(before, delta) : delta;
    this.#entry = after;
    this.#changes.push(() => {
      for (const { replica, wanted } of this.#lists) {
        const cell = changeFor(wanted, before, delta, after);
        if (!cell) continue;
        replica.part?.onLive(KEY, cell);
        replica.confirm(partitionOf(KEY), KEY, cell);
      }
    });
    return after;
  }

  #withOwn(cell: Cell): Cell {
    return this.#own ? merge(cell, this.#own) : cell;
  }

  #any(): Delta {
    const list = this.#names[this.#random(this.#names.length)] as string;
    const what = this.#random(this.#isValue ? 3 : 7);
    if (what === 1 || what === 2) return this.set(list);
    const fields = what > 4 ? { list } : { [what === 3 ? 'text' : 'note']: this.log.length };
    return (stamp) => {
      this.log.push(what ? `update ${JSON.stringify(fields)}` : 'delete');
      return what
        ? updateDelta(fields, stamp, DEFAULT_LIMITS)
        : deleteDelta(this.#isValue ? 'value' : 'fields', stamp);
    };
  }

  #stamp(writer: string): Stamp {
    this.log.push(`| ${writer}`);
    return { ms: this.#ms++, counter: 0, writer };
  }
}

function holds(kinds: boolean[], names: string[], law: (history: History) => void): void {
  const property = fc.property(fc.integer(), fc.constantFrom(...kinds), (seed, isValue) =>
    law(new History(seed, isValue, names)),
  );
  // A history that breaks a law may be one in 100,000, and would fail a change that has nothing to do with it.
  fc.assert(property, { numRuns: 1_000, seed: 1 });
}

describe('a card that two write', () => {
  it('is not shown as what an own write has replaced', () => {
    holds([false, true], [...OPEN, 'done'], (history) => {
      for (let step = 0; step < 30; step++) {
        history.contend();
        history.expectNoneOlder();
      }
    });
  });

  it('is what the server has once all has come', () => {
    holds([false, true], [...OPEN, 'done'], (history) => {
      history.contendForAWhile();
      history.rest();
      history.expectShowsAll();
    });
  });

  it('is what was written last for who sets it anew, and then writes alone', () => {
    holds([false], OPEN, (history) => {
      history.contendForAWhile();
      history.write(history.set('todo'));
      history.expectReadsItsWrites();
    });
  });

  it('and for who has heard of all', () => {
    holds([false], OPEN, (history) => {
      history.contendForAWhile();
      history.rest();
      history.expectReadsItsWrites();
    });
  });

  it('is shown at once as it is set anew, if it is a value', () => {
    holds([true], [...OPEN, 'done'], (history) => {
      history.contendForAWhile();
      history.expectShowsWhatItSets();
    });
  });
});
