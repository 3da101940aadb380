import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Checkpoints } from './checkpoints.ts';
import { HybridClock } from './clock.ts';
import { FOREVER } from './life.ts';
import { loadKept } from './loading.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { valueCell } from './value-cell.ts';

const KEYS = ['a', 'b', 'c'];
const clock = new HybridClock(Date.now, 'w');

beforeEach(() => {
  // Each step takes long.
  let ms = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (ms += 100));
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

function save(store: MemoryStore): Promise<void> {
  const replica = new Replica('m', 'map', Date.now, () => {});
  replica.setStatus('synced');
  const cell = valueCell(clock.next(), 1, FOREVER);
  for (const key of KEYS) replica.confirm(partitionOf(key), key, cell);
  return new Checkpoints({
    store: Promise.resolve(store),
    replicas: () => [replica],
    clock,
    keepsCells: () => true,
    isLive: () => true,
    onSaved: () => {},
    onError: () => {},
  }).save();
}

describe.each([
  ['that is shown pauses', false, KEYS.length],
  ['that is hidden, where a timer may take a minute, waits for none', true, 0],
])('a tab %s', (_, hidden, pauses) => {
  beforeEach(() => void vi.stubGlobal('document', { hidden }));

  it('while it saves a large map', async () => {
    const timer = vi.spyOn(globalThis, 'setTimeout');
    await save(new MemoryStore());
    expect(timer).toHaveBeenCalledTimes(pauses);
  });

  it('while it loads a large map', async () => {
    const store = new MemoryStore();
    await save(store);
    const timer = vi.spyOn(globalThis, 'setTimeout');
    const replica = new Replica('m', 'map', Date.now, () => {});
    await loadKept(store, replica, clock);
    expect([replica.size, timer.mock.calls.length]).toEqual([KEYS.length, pauses]);
  });
});
