import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Checkpoints } from './checkpoints.ts';
import { HybridClock } from './clock.ts';
import { TopGunError } from './error.ts';
import { FOREVER } from './life.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { valueCell } from './value-cell.ts';

let replica: Replica;
let others: Replica[];
let store: MemoryStore;
let checkpoints: Checkpoints;
let savedAtMs: number[];
let stamps: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  replica = new Replica('m', 'map', Date.now, () => {});
  replica.setStatus('synced');
  others = [];
  savedAtMs = [];
  stamps = 0;
  store = new MemoryStore();
  const commit = store.commit.bind(store);
  store.commit = (checkpoint) => {
    savedAtMs.push(performance.now());
    return commit(checkpoint);
  };
  checkpoints = new Checkpoints({
    store: Promise.resolve(store),
    replicas: () => [replica, ...others],
    clock: new HybridClock(Date.now, 'w'),
    keepsCells: () => true,
    isLive: () => true,
    onSaved: () => {},
    onError: () => {},
  });
});

afterEach(() => void vi.useRealTimers());

/** Changes a slice of this size once a second; gives the time between the last two saves. */
async function change(bytes: number, seconds: number): Promise<number> {
  const value = new Uint8Array(bytes);
  for (let i = 0; i < seconds; i++) {
    const cell = valueCell({ ms: ++stamps, counter: 0, writer: 'w' }, value, FOREVER);
    replica.confirm(partitionOf('k'), 'k', cell);
    checkpoints.touch();
    await vi.advanceTimersByTimeAsync(1_000);
  }
  const [before = 0, last = 0] = savedAtMs.slice(-2);
  return Math.round((last - before) / 1_000);
}

describe('what keeps changing', () => {
  it('is saved each time while it is small', async () => {
    expect(await change(50_000, 600)).toBe(1);
  });

  it('is saved each time at first, then as seldom as 100 kB a second allow', async () => {
    expect(await change(1_000_000, 20)).toBe(1);
    expect(await change(1_000_000, 60)).toBe(10);
  });

  it('is saved soon when an own write is settled', async () => {
    await change(20_000_000, 10);
    const saves = savedAtMs.length;
    checkpoints.settle({ writer: 'w', id: 1 });
    await vi.advanceTimersByTimeAsync(2_000);
    expect(savedAtMs.length).toBe(saves + 1);
  });

  it.each([
    ['is still to come', undefined, 0],
    ['is refused', new TopGunError('FORBIDDEN', 'no'), 1],
  ])('waits for another map, or not, that %s', async (_, error, saves) => {
    const other = new Replica('other', 'map', Date.now, () => {});
    other.setStatus('local', error);
    others = [other];
    for (let ms = 0; ms < 3_000; ms += 100) {
      checkpoints.settle({ writer: 'w', id: ms });
      await vi.advanceTimersByTimeAsync(100);
    }
    expect(savedAtMs.length).toBe(saves);
  });

  it('has one save wait behind a store that hangs, not one for each change or release', async () => {
    store.commit = () =>
      new Promise((_, reject) => setTimeout(reject, 30_000, new Error('no answer')));
    await change(10, 600);
    for (let released = 0; released < 10; released++) void checkpoints.save(replica);
    const closed = vi.fn();
    void checkpoints.close().then(closed);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(closed).toHaveBeenCalled();
  });

  it('is saved once a minute, however large', async () => {
    expect(await change(20_000_000, 200)).toBe(60);
  });
});

describe('what could not be packed', () => {
  it('is saved later, though nothing changes any more', async () => {
    vi.spyOn(replica, 'kept').mockImplementationOnce(() => {
      throw new RangeError('Array buffer allocation failed');
    });
    await change(10, 1);
    expect(savedAtMs).toHaveLength(0);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(savedAtMs).toHaveLength(1);
  });
});

describe('a map that is let go of while saving fails', () => {
  const full = new DOMException('', 'QuotaExceededError');

  it.each([
    ['is given up where the disk is full, as its records are', [full], ['m']],
    ['is saved later where its records could not be deleted either', [full, full], ['gone', 'm']],
    ['is saved later where the disk is not full', [new Error('no answer')], ['gone', 'm']],
  ])('%s', async (_, errors, saved) => {
    const commit = vi.spyOn(store, 'commit');
    for (const error of errors) commit.mockRejectedValueOnce(error);
    const gone = new Replica('gone', 'map', Date.now, () => {});
    gone.setStatus('local');
    const cell = valueCell({ ms: 1, counter: 0, writer: 'w' }, 1, FOREVER);
    for (const each of [gone, replica]) each.confirm(partitionOf('k'), 'k', cell);
    checkpoints.settle({ writer: 'w', id: 1 });
    await checkpoints.save(gone);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(commit.mock.lastCall?.[0].slices.map(({ map }) => map)).toEqual(saved);
  });
});
