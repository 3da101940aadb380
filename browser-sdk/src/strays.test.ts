import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { Client, LiveMap } from './api.ts';
import { Deferred } from './deferred.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';

const DAY = 86_400_000;

async function released(client: Client): Promise<LiveMap<number>> {
  const numbers = client.getMap<number>('numbers');
  await numbers.synced;
  client.release('numbers');
  await until('it is let go of', () => !client.release('numbers'));
  return numbers;
}

async function keysIn(store: MemoryStore): Promise<string[]> {
  const [writer = ''] = await store.writers();
  return (await store.readOps(writer)).map(({ key }) => key);
}

/** They load once what this gives is resolved. */
function holdSelections(storage: MemoryStore): Deferred<void> {
  const [read, slow] = [storage.readMap.bind(storage), new Deferred<void>()];
  storage.readMap = (name) =>
    name === 'numbers' ? read(name) : slow.promise.then(() => read(name));
  return slow;
}

describe('what the server has taken of a map that was let go of', () => {
  it('is not kept where the storage does not last', async () => {
    const append = vi.spyOn(MemoryStore.prototype, 'append');
    onTestFinished(() => append.mockRestore());
    const client = await live(connect());
    await (await released(client)).set('a', 1).server;
    await client.close();
    expect(await keysIn(append.mock.contexts[0] as MemoryStore)).toEqual([]);
  });

  it('is kept up to 5,000 writes', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const numbers = await released(client);
    await Promise.all(Array.from({ length: 5_010 }, (_, i) => numbers.set(`k${i}`, i).server));
    await client.close();
    const keys = await keysIn(storage);
    expect([keys.length, keys[0]]).toEqual([5_000, 'k10']);
  });

  it('is shown though a selection that it waited for is released before it has loaded', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    await (await released(client)).set('a', 1).server;
    client.connection.pause();
    const slow = holdSelections(storage);
    const numbers = client.getMap('numbers');
    const selection = client.getMap<{ a: number }>('numbers', { where: { a: 1 } });
    await numbers.loaded;
    client.release(selection.name);
    await until('it is let go of', () => !client.release(selection.name));
    slow.resolve();
    await until('it is shown', () => numbers.get('a') === 1);
  });

  // A snapshot would not tell that it was removed and forgotten since.
  it('is compared though a selection still loads when its map is subscribed', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    await (await released(client)).set('a', 1).server;
    const slow = holdSelections(storage);
    const numbers = client.getMap('numbers');
    client.getMap<{ a: number }>('numbers', { where: { a: 1 } });
    await numbers.synced;
    const kept = await keysIn(storage);
    slow.resolve();
    const nowhere = { storeId: '0000000000000000', seqs: [partitionOf('a'), 0] };
    expect(peer.of('SUBSCRIBE')[1]?.positions).toMatchObject([nowhere]);
    expect(kept).toEqual(['a']);
  });

  it.each([
    [6, 1],
    [8, undefined],
  ])('is shown for a week: after %i days %s', async (days, shown) => {
    const storage = new MemoryStore();
    let passedMs = 0;
    const client = await live(connect({ storage, now: () => Date.now() + passedMs }));
    await (await released(client)).set('a', 1).server;
    client.connection.pause();
    passedMs = days * DAY;
    const again = client.getMap('numbers');
    await again.loaded;
    expect(again.get('a')).toBe(shown);
    await client.close();
    expect(await keysIn(storage)).toEqual([]);
  });
});
