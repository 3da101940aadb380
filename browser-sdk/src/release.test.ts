import { describe, expect, it } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { LiveCounters } from './api.ts';
import { encodeBlock } from './block-codec.ts';
import type { CounterCell } from './counter-cell.ts';
import { Deferred } from './deferred.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { nameOf } from './stamp.ts';
import type { Checkpoint } from './store.ts';

/** What the server has of all counters. */
function counted(): number {
  const shares = new Map<string, number>();
  for (const { cell } of peer.operations) {
    for (const { stamp, plus } of (cell as CounterCell).shares) {
      shares.set(nameOf(stamp), Math.max(plus, shares.get(nameOf(stamp)) ?? 0));
    }
  }
  return [...shares.values()].reduce((sum, plus) => sum + plus);
}

describe('a map that is let go of', () => {
  it('is no longer told of, and is there again from what is kept', async () => {
    const client = await live(connect({ storage: new MemoryStore() }));
    const before = client.getMap<number>('numbers');
    await before.synced;
    await before.set('a', 1).server;
    expect(client.release('numbers')).toBe(true);
    const [subscribed] = peer.of('SUBSCRIBE');
    await until('the server knows', () => peer.of('UNSUBSCRIBE').length === 1);
    expect(peer.of('UNSUBSCRIBE')[0]?.subId).toBe(subscribed?.subId);
    client.connection.pause();
    const after = client.getMap<number>('numbers');
    expect(after).not.toBe(before);
    await after.loaded;
    expect([...after.entries()]).toEqual([['a', 1]]);
  });

  it('keeps only itself waiting while it is saved', async () => {
    const held = new Deferred<void>();
    class Slow extends MemoryStore {
      override async commit(checkpoint: Checkpoint): Promise<void> {
        await held.promise;
        await super.commit(checkpoint);
      }
    }
    const client = await live(connect({ storage: new Slow() }));
    await client.getMap('numbers').set('a', 1).server;
    client.release('numbers');
    await until('it is let go of', () => !client.release('numbers'));
    client.connection.pause();
    const [again, other] = [client.getMap('numbers'), client.getMap('other')];
    await until('the other is loaded', () => other.status !== 'loading').finally(() =>
      held.resolve(),
    );
    await again.loaded;
    expect(again.get('a')).toBe(1);
  });

  it('is kept while somebody is subscribed, and so is one that is not open', async () => {
    const client = connect();
    const numbers = client.getMap<number>('numbers');
    const unsubscribe = numbers.subscribe(() => {});
    client.release('numbers');
    await Promise.resolve();
    expect(client.getMap('numbers')).toBe(numbers);
    client.release('numbers');
    unsubscribe(); // React ends the effects of a view before those of what it shows
    await Promise.resolve();
    expect(client.release('numbers')).toBe(false);
  });

  it('is kept for who was subscribed, though that ends before its writes are sent', async () => {
    const client = await live(connect());
    const numbers = client.getMap<number>('numbers');
    const write = numbers.set('a', 1);
    const unsubscribe = numbers.subscribe(() => {});
    client.release('numbers');
    await Promise.resolve();
    unsubscribe();
    await write.server;
    await numbers.set('a', 2).server;
    expect(numbers.get('a')).toBe(2);
  });

  it('is there again for who subscribes to the handle from before', async () => {
    const client = await live(connect());
    const numbers = client.getMap<number>('numbers');
    for (const value of [1, 2]) {
      client.release('numbers');
      await until('it is let go of', () => !client.release('numbers'));
      const told: unknown[] = [];
      const end = numbers.subscribe(({ changes }) => told.push(...changes));
      expect(client.getMap('numbers')).toBe(numbers);
      numbers.set('a', value);
      await until('it is told', () => told.length > 0);
      expect([numbers.get('a'), numbers.size]).toEqual([value, 1]);
      await until('it is sent', () => client.outbox.size === 0);
      end();
    }
  });

  it('is synced, for who asks before subscribing again, only when it is there again', async () => {
    const client = await live(connect({ storage: new MemoryStore() }));
    const numbers = client.getMap<number>('numbers');
    await numbers.synced;
    await numbers.set('a', 1).server;
    client.release('numbers');
    await until('it is let go of', () => !client.release('numbers'));
    const { synced } = numbers;
    numbers.subscribe(() => {});
    await synced;
    expect([numbers.status, numbers.get('a')]).toEqual(['synced', 1]);
  });

  it('makes room at once for one of another kind', () => {
    const client = connect();
    client.getMap('things');
    client.release('things');
    expect(client.getCounters('things').get('a')).toBe(0);
  });

  it('stays live where an effect that lets go of it begins again at once', async () => {
    const client = await live(connect());
    const numbers = client.getMap<number>('numbers');
    const unsubscribe = numbers.subscribe(() => {});
    unsubscribe();
    client.release('numbers');
    numbers.subscribe(() => {});
    await numbers.set('a', 1).server;
    expect(numbers.get('a')).toBe(1);
    expect(client.getMap('numbers')).toBe(numbers);
  });

  it('while it is loaded is not asked for', async () => {
    const client = connect();
    const numbers = client.getMap('numbers');
    client.release('numbers');
    await numbers.loaded;
    await client.getMap('others').synced;
    expect(peer.of('SUBSCRIBE').map(({ maps }) => maps)).toEqual([['others']]);
  });

  it('is let go of once its writes are sent, unless it is opened again', async () => {
    const client = connect();
    client.connection.pause();
    const [numbers, marks] = [client.getMap<number>('numbers'), client.getMap<number>('marks')];
    numbers.set('a', 1);
    marks.set('b', 1);
    expect([client.release('numbers'), client.release('marks')]).toEqual([true, true]);
    expect(client.getMap('numbers')).toBe(numbers);
    client.connection.resume();
    await until('the outbox is empty', () => client.outbox.size === 0);
    expect(client.getMap('numbers')).toBe(numbers);
    expect(client.getMap('marks')).not.toBe(marks);
  });

  it('makes room for one that the server had refused', async () => {
    peer.script = (message) =>
      message.type === 'SUBSCRIBE' && message.maps[0] === 'late'
        ? [{ type: 'ERROR', code: 'TOO_MANY', text: '', about: message.subId }]
        : null;
    const client = await live(connect());
    await client.getMap('early').synced;
    const late = client.getMap('late');
    await until('it is refused', () => late.error?.code === 'TOO_MANY');
    peer.script = () => null;
    client.release('early');
    await late.synced;
    expect(late.error).toBeUndefined();
  });

  it('counts what is counted there all the same', async () => {
    const client = await live(connect());
    const visits = client.getCounters('visits');
    await visits.add('home').server;
    await until('it is let go of', () => !client.release('visits'));
    for (const by of [10, 100]) await visits.add('home', by).server;
    expect(counted()).toBe(111);
  });

  it('while it is loaded counts all the same, though another tab has stored its share', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const openAndRelease = async (): Promise<LiveCounters> => {
      const visits = client.getCounters('visits');
      client.release('visits');
      await visits.loaded;
      return visits;
    };
    await (await openAndRelease()).add('home').server;
    const block = encodeBlock(peer.operations);
    const slices = [{ map: 'visits', partition: partitionOf('home'), position: null, block }];
    await storage.commit({ slices, settled: [], clockMs: 0 });
    const visits = await openAndRelease();
    for (const by of [10, 100]) await visits.add('home', by).server;
    expect(counted()).toBe(111);
  });

  it('counts on without losing what its storage did not take', async () => {
    class Filled extends MemoryStore {
      isFull = false;
      override async commit(checkpoint: Checkpoint): Promise<void> {
        if (this.isFull) throw new Error('the disk is full');
        await super.commit(checkpoint);
      }
    }
    const storage = new Filled();
    const client = await live(connect({ storage }));
    await client.getCounters('visits').add('home').server;
    client.release('visits');
    const again = client.getCounters('visits');
    await again.loaded;
    storage.isFull = true;
    await again.add('home', 10).server;
    client.release('visits');
    const last = client.getCounters('visits');
    await last.loaded;
    await last.add('home', 100).server;
    expect(counted()).toBe(111);
  });
});
