import { expect, it, onTestFinished, vi } from 'vitest';
import { MemoryStore } from './memory-store.ts';
import type { PendingOp } from './outbox.ts';
import { Replica } from './replica.ts';
import { Saver } from './saver.ts';
import type { StoredOp } from './store.ts';
import { Strays } from './strays.ts';

const op = (id: number): PendingOp =>
  ({ id, key: 'a', map: 'numbers', settleLocal: () => {} }) as unknown as PendingOp;

it('goes on behind a batch of any size that the storage did not take', async () => {
  class Filled extends MemoryStore {
    override async append(ops: readonly StoredOp[]): Promise<void> {
      if (ops.length > 1) throw new Error('the disk is full');
    }
  }
  const saved: number[] = [];
  const saver = new Saver(Promise.resolve(new Filled()), {
    isPending: () => false,
    onSaved: (ops) => saved.push(ops.length),
    onError: () => {},
  });
  for (let id = 0; id <= 200_000; id++) saver.save(op(id));
  await saver.saveNow();
  saver.save(op(-1));
  await saver.saveNow();
  expect(saved.reduce((sum, count) => sum + count)).toBe(200_002);
});

it('tries again what the storage did not take, though nothing else is written, until it is closed', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const store = new MemoryStore();
  const append = vi.spyOn(store, 'append').mockRejectedValue(new Error('the disk is full'));
  const saver = new Saver(Promise.resolve(store), {
    isPending: () => true,
    onSaved: () => {},
    onError: () => {},
  });
  saver.save(op(1));
  await vi.advanceTimersByTimeAsync(69_000);
  expect(append).toHaveBeenCalledTimes(3);
  saver.close();
  await saver.saveNow();
  expect(vi.getTimerCount()).toBe(0);
});

it('what another tab has confirmed is saved here before it leaves the outbox', () => {
  const replica = new Replica('numbers', 'map', Date.now, () => {});
  replica.setStatus('local');
  const settled: PendingOp[] = [];
  const strays = new Strays(
    () => {},
    (one) => settled.push(one),
  );
  strays.taken(op(1), [replica], 0);
  expect(replica.dirty.filter(Boolean)).toHaveLength(1);
  expect(settled).toHaveLength(1);
});

it('an acknowledged write is saved with a replica that is loaded, though another one is not', () => {
  const loaded = new Replica('numbers', 'map', () => 0, vi.fn());
  const loading = new Replica('numbers', 'map', () => 0, vi.fn());
  loaded.setStatus('local');
  loaded.isAsked = true; // it is not given the write again when the other one has loaded
  const settled = vi.fn();
  new Strays(vi.fn(), settled).taken(op(1), [loaded, loading], 0);
  expect(loaded.dirty).toContain(true);
  expect(settled).not.toHaveBeenCalled();
});

it('what another tab keeps is not merged long after it was read: it may have been written over', () => {
  const replica = new Replica('numbers', 'map', () => 60_001, vi.fn());
  replica.setStatus('local');
  const settled = vi.fn();
  const strays = new Strays(vi.fn(), settled);
  strays.add({ ...op(1), at: 0 }, [], 0, true);
  strays.join(replica, [replica]);
  expect(replica.dirty).not.toContain(true);
  expect(settled).not.toHaveBeenCalled();
});
