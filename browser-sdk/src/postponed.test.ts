import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Bench, NOW, settle } from '../test/support/sender-bench.ts';
import { counterCell } from './counter-cell.ts';
import { MemoryStore } from './memory-store.ts';

let bench: Bench;

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  bench = new Bench(new MemoryStore(), 3);
  await bench.live();
});

afterEach(() => {
  vi.useRealTimers();
});

describe('a client that goes on at another node', () => {
  it('sends at once what the first one has put off', async () => {
    bench.write('a');
    await settle();
    bench.refuse('NOT_PERSISTED', NOW);
    bench.sender.goOffline();
    bench.sender.goLive({ defaultLevel: 3, highestLevel: 3, serverMs: NOW });
    expect(bench.sentKeys).toEqual(['a', 'a']);
  });

  it('sends again what the first one has counted and this one refuses', async () => {
    const { sender, clock } = bench;
    const stamp = clock.next();
    const cell = counterCell(null, [{ stamp, plus: 1, minus: 0 }]);
    sender.submit({ id: sender.nextId(), map: 'm', key: 'a', cell, stamp, by: 1 });
    await settle();
    bench.accept(2);
    sender.goOffline();
    await bench.live();
    await bench.refuseSent('FUTURE_STAMP', NOW - 3_600_000);
    expect(bench.sent).toMatchObject([{ cell }]);
  });
});
