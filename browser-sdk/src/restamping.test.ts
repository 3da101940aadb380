import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Bench, NOW, type Sent, settle, tagsOf } from '../test/support/sender-bench.ts';
import { type Cell, merge } from './cell.ts';
import { encodeCanonical } from './cell-writer.ts';
import { deleteDelta, isTouch, touchDelta } from './delta.ts';
import { fieldsCell } from './fields-cell.ts';
import { MemoryStore } from './memory-store.ts';
import { orCell } from './or-cell.ts';
import { nameOf, type Stamp } from './stamp.ts';
import type { StoredOp } from './store.ts';
import { valueCell } from './value-cell.ts';

const HOUR = 3_600_000;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.spyOn(Math, 'random').mockReturnValue(0.5);
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Appends wait until they are let through, one by one. */
class GatedStore extends MemoryStore {
  readonly #waiting: (() => void)[] = [];

  get waiting(): number {
    return this.#waiting.length;
  }

  async letThrough(): Promise<void> {
    this.#waiting.shift()?.();
    await settle();
  }

  override async append(ops: readonly StoredOp[]): Promise<void> {
    await new Promise<void>((resolve) => this.#waiting.push(resolve));
    await super.append(ops);
  }
}

describe('a server whose clock stepped back', () => {
  it('is not asked again at once to take what it must refuse', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    bench.clock.observe(NOW + HOUR, 0);
    bench.write('a');
    await settle();
    bench.refuse('FUTURE_STAMP', NOW);
    await settle();
    expect(bench.sentKeys).toEqual(['a']);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(bench.sentKeys).toEqual(['a', 'a']);
  });

  it('is not asked again at once to remove a tag from its future', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    const seen = { ms: NOW + HOUR, counter: 0, writer: 'other' };
    const cell = orCell([{ stamp: seen, value: undefined, removedMs: NOW }]);
    bench.submit('a', cell, bench.clock.next());
    await settle();
    bench.refuse('FUTURE_STAMP', NOW);
    await settle();
    expect(bench.sentKeys).toEqual(['a']);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(bench.sentKeys).toEqual(['a', 'a']);
  });
});

describe('a node whose clock is behind that of the one before', () => {
  it('is sent under their stamps what that has taken and what came before, and the rest behind', async () => {
    const bench = new Bench(new MemoryStore(), 3);
    bench.wallMs += 90_000;
    await bench.live();
    for (const value of ['unanswered', 'taken']) {
      bench.write('a', value);
      await settle();
    }
    const before = bench.sent.map(({ cell }) => cell);
    bench.sent.shift();
    bench.accept(2);
    bench.sender.goOffline();
    bench.wallMs++;
    bench.write('a', 'last');
    await bench.live(NOW);
    const sent = bench.sent.map(({ cell }) => cell);
    expect(sent).toEqual(expect.arrayContaining(before));
    expect(sent.reduce(merge)).toMatchObject({ value: 'last' });
  });
});

describe('a clock that jumps ahead', () => {
  it('comes back though a touch was taken meanwhile', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    const entry = valueCell(bench.clock.next(), 1, { expiresMs: 0, idleMs: HOUR, touchedMs: NOW });
    bench.wallMs += HOUR;
    const stamp = bench.clock.next();
    const cell = touchDelta(entry, stamp.ms) as Cell;
    bench.sender.touch(
      { id: bench.sender.nextId(), map: 'm', key: 'a', cell, stamp, by: 0 },
      bench.replica,
    );
    await settle();
    bench.accept(2);
    bench.write('b');
    await settle();
    await bench.refuseSent('FUTURE_STAMP', NOW);
    expect(bench.sent).toMatchObject([{ cell: { ms: NOW } }]);
  });

  it('keeps the order of writes that are refused in several answers', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    bench.wallMs += HOUR;
    for (const key of ['other', 'a']) bench.write(key, 'earlier');
    await settle();
    const second = bench.sent.splice(1);
    await bench.refuseSent('FUTURE_STAMP', NOW);
    bench.write('a', 'later');
    await settle();
    expect(bench.sent).toEqual([]);
    bench.sent.push(...second);
    await bench.refuseSent('FUTURE_STAMP', NOW);
    const sent = bench.sent.filter(({ key }) => key === 'a').map(({ cell }) => cell);
    expect(sent.reduce(merge)).toMatchObject({ value: 'later', ms: NOW });
  });

  it('keeps a removal behind the entry with an idle time that was on its way when the connection broke', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    bench.wallMs += HOUR;
    const set = bench.clock.next();
    bench.submit('a', valueCell(set, 1, { expiresMs: 0, idleMs: HOUR, touchedMs: set.ms }), set);
    await settle();
    bench.sender.goOffline();
    bench.sent.length = 0;
    const removal = bench.clock.next();
    bench.submit('a', deleteDelta('value', removal), removal);
    await bench.live(NOW);
    await bench.refuseSent('FUTURE_STAMP', NOW);
    const stored = bench.sent.map(({ cell }) => cell).reduce(merge);
    expect(stored).toMatchObject({ value: undefined, ms: NOW });
  });
});

describe('a touch that an earlier page made by a clock that was ahead', () => {
  it('is sent with a time that the server takes', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    const stamp = { ms: NOW - HOUR, counter: 0, writer: 'other' };
    const life = { expiresMs: 0, idleMs: HOUR, touchedMs: NOW + 24 * HOUR };
    bench.submit('a', fieldsCell({ stamp, present: true, life }, [], [], null), stamp);
    await settle();
    await bench.refuseSent('FUTURE_STAMP', NOW);
    const [again] = bench.sent;
    expect(again?.cell).toMatchObject({
      base: { stamp, life: { touchedMs: NOW + bench.limits.clockAheadMsMax } },
    });
  });

  it('does not become a write where another kind of cell has taken the place', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    const stamp = { ms: NOW - HOUR, counter: 0, writer: 'other' };
    const life = { expiresMs: 0, idleMs: 2 * HOUR, touchedMs: NOW };
    bench.submit('a', fieldsCell({ stamp, present: true, life }, [], [], null), stamp);
    await settle();
    await bench.refuseSent('KIND_MISMATCH', NOW);
    expect(bench.sent).toEqual([]);
  });
});

describe('a touch that is made by a clock that is ahead', () => {
  const stamp = { ms: NOW + HOUR, counter: 0, writer: 'other' };
  const life = { expiresMs: 0, idleMs: HOUR, touchedMs: stamp.ms };
  const object = fieldsCell({ stamp, present: true, life }, ['name'], ['x'], null);

  async function touch(bench: Bench, entry: Cell): Promise<void> {
    const later = { ...stamp, ms: stamp.ms + 1_000, writer: 'me' };
    bench.submit('a', touchDelta(entry, later.ms) as Cell, later);
    await settle();
    await bench.live();
    await settle();
  }

  it.each([object, valueCell(stamp, 1, life)])(
    'is given up if another tab has set its entry, a $kind cell',
    async (entry) => {
      const bench = new Bench(new MemoryStore());
      await touch(bench, entry);
      expect(bench.sent).toEqual([]);
    },
  );

  it('stays a touch though it is stamped anew in the millisecond of its object', async () => {
    const bench = new Bench(new MemoryStore());
    bench.submit('a', object, stamp);
    await touch(bench, object);
    expect(bench.sent.map(({ cell }) => isTouch(cell))).toEqual([false, true]);
  });
});

describe('a tag that the server may have taken', () => {
  const add = (bench: Bench): Stamp => {
    const stamp = bench.clock.next();
    bench.submit('a', orCell([{ stamp, value: 'x', removedMs: 0 }]), stamp);
    return stamp;
  };

  const remove = (bench: Bench, tag: Stamp): void => {
    const stamp = bench.clock.next();
    bench.submit('a', orCell([{ stamp: tag, value: undefined, removedMs: stamp.ms }]), stamp);
  };

  it('keeps its name, also in what removes it, until the server says that it has not', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    const tag = add(bench);
    await settle();
    bench.sender.goOffline();
    remove(bench, tag);
    await settle();
    bench.sent.splice(0);
    await bench.live(NOW - HOUR);
    expect(tagsOf(bench)).toEqual([tag, tag]);
    await bench.refuseSent('FUTURE_STAMP', NOW - HOUR);
    const [added, removed] = tagsOf(bench);
    expect(added?.ms).toBeLessThan(NOW);
    expect(removed).toEqual(added);
  });

  it('keeps its name if one node has taken it, though it is from the future of the next', async () => {
    const bench = new Bench(new MemoryStore(), 3);
    await bench.live();
    const tag = add(bench);
    await settle();
    bench.accept(2);
    bench.sender.goOffline();
    await bench.live(NOW - HOUR);
    await bench.refuseSent('FUTURE_STAMP', NOW - HOUR);
    expect(tagsOf(bench)).toEqual([tag]);
  });

  it('is not sent again for an answer that names a higher level and takes nothing', async () => {
    const bench = new Bench(new MemoryStore(), 3);
    await bench.live();
    add(bench);
    await settle();
    bench.accept(2);
    bench.accept(3);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bench.sent).toEqual([]);
  });

  it('does not share its name with what is stamped while it is on its way', async () => {
    const bench = new Bench(new MemoryStore());
    bench.clock.observe(NOW, 0);
    await bench.live();
    const first = add(bench);
    const second = add(bench);
    await settle();
    await bench.live(NOW - HOUR);
    const third = add(bench);
    expect(new Set([first, second, third].map(nameOf)).size).toBe(3);
  });
});

describe('an operation with a stamp from the future', () => {
  it('is sent once, and only when its new stamp is stored', async () => {
    const store = new GatedStore();
    const bench = new Bench(store);
    bench.wallMs = NOW + HOUR;
    bench.write('a');
    await settle();
    expect(store.waiting).toBe(1);
    await bench.live(NOW);
    await store.letThrough();
    expect(bench.sent).toEqual([]);
    await store.letThrough();
    expect(bench.sentKeys).toEqual(['a']);
    expect(store.waiting).toBe(0);
    const [kept] = await store.readOps('me');
    expect(kept?.cell).toEqual(encodeCanonical('a', (bench.sent[0] as Sent).cell));
  });

  it('is not sent a second time when the back-off of an earlier refusal is over', async () => {
    const bench = new Bench(new MemoryStore());
    await bench.live();
    bench.write('a');
    await settle();
    bench.refuse('OVERLOADED', NOW);
    bench.sender.goOffline();
    await bench.live(NOW - HOUR);
    expect(bench.sentKeys).toEqual(['a', 'a']);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bench.sentKeys).toEqual(['a', 'a']);
  });
});
