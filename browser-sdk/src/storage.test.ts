import 'fake-indexeddb/auto';
import { IDBFactory } from 'fake-indexeddb';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { Peer } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import { TopGunClient } from './client.ts';
import { Deferred } from './deferred.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import { MemoryStore } from './memory-store.ts';
import { Storage } from './storage.ts';
import type { Store, StoredOp } from './store.ts';

const clients: TopGunClient[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

/** What was written before takes longer to read than the map. */
class SlowStore extends MemoryStore {
  #adopted = 0;

  override async writers(): Promise<readonly string[]> {
    await new Promise((resolve) => setTimeout(resolve, 50));
    return await super.writers();
  }

  override async readOps(writer: string): Promise<readonly StoredOp[]> {
    await new Promise((resolve) => setTimeout(resolve, 100 * ++this.#adopted));
    return await super.readOps(writer);
  }
}

function offline(storage: Store): TopGunClient {
  const laterMs = clients.length; // no page follows another one within the same millisecond
  const now = (): number => Date.now() + laterMs;
  const client = new TopGunClient({ url: 'http://127.0.0.1:9', WebSocket, storage, now });
  client.connection.pause();
  clients.push(client);
  return client;
}

describe('a page that follows another one', () => {
  it('has loaded a map only with what that one had not sent', async () => {
    const store = new SlowStore();
    const before = offline(store);
    await before.getMap('settings').set('theme', 'dark').local;
    await before.close();
    const settings = offline(store).getMap('settings');
    await settings.loaded;
    expect(settings.get('theme')).toBe('dark');
  });

  it('waits for all that several had not sent, though it is connected meanwhile', async () => {
    const store = new SlowStore();
    const pages = [offline(store), offline(store)];
    for (const [i, page] of pages.entries())
      await page.getMap('settings').set(`theme ${i}`, 1).local;
    await Promise.all(pages.map((page) => page.close()));
    const peer = await Peer.start();
    const client = new TopGunClient({ url: peer.url, WebSocket, storage: store });
    clients.push(client);
    const settings = client.getMap('settings');
    await settings.loaded;
    expect(settings.size).toBe(2);
    await peer.stop();
  });

  it('has what that one deleted while it was loading', async () => {
    const store = new SlowStore();
    const first = offline(store);
    await first.getMap('todos').set('milk', 1).local;
    await first.close();
    const second = offline(store);
    const write = second.getMap('todos').delete('milk');
    await second.close();
    expect(await write.local).toEqual({ ok: true });
    const todos = offline(store).getMap('todos');
    await todos.loaded;
    expect(todos.has('milk')).toBe(false);
  });

  it('changes what that one had made an object of something else, while it is loading', async () => {
    const store = new SlowStore();
    const first = offline(store);
    await first.getMap<unknown>('todos').set('milk', 'two').local;
    await first.getMap<unknown>('todos').set('milk', { litres: 2 }).local;
    await first.close();
    const todos = offline(store).getMap('todos');
    await todos.update('milk', { done: true }).local;
    expect(todos.get('milk')).toEqual({ litres: 2, done: true });
  });

  it.each([true, false])(
    'shows an object that it sets in the place of another value while it is loading, that one sent: %s',
    async (isSent) => {
      const store = new SlowStore();
      const peer = await Peer.start();
      const first = new TopGunClient({ url: peer.url, WebSocket, storage: store });
      clients.push(first);
      if (!isSent) first.connection.pause();
      for (const value of [null, { name: 'A', size: 1 }]) {
        const write = first.getMap<unknown>('settings').set('user', value);
        await (isSent ? write.server : write.local);
      }
      await first.close();
      await peer.stop();
      const settings = offline(store).getMap('settings');
      const write = settings.set('user', { name: 'B', size: 1 });
      await settings.loaded;
      expect(settings.get('user')).toEqual({ name: 'B', size: 1 });
      await write.local;
      settings.update('user', { size: 2 });
      expect(settings.get('user')).toEqual({ name: 'B', size: 2 });
    },
  );

  it('keeps its store when that one closes the same', async () => {
    const store = new IndexedDbStore('shared');
    const before = offline(store);
    await before.getMap('m').loaded;
    const after = offline(store);
    await after.getMap('m').loaded;
    await before.close();
    expect(await after.getMap('m').set('a', 1).local).toEqual({ ok: true });
  });

  it('leaves what that one had not sent to who will send it', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const store = new MemoryStore();
    const [closed, paused] = [offline(store), offline(store)];
    await closed.getMap('m').set('a', 1).local;
    await vi.advanceTimersByTimeAsync(1_000);
    await closed.close();
    await vi.advanceTimersByTimeAsync(120_000);
    vi.useRealTimers();
    expect(paused.outbox.size).toBe(0);
    const peer = await Peer.start();
    const client = new TopGunClient({ url: peer.url, WebSocket, storage: store });
    clients.push(client);
    await until('it is sent', () => peer.operations.length === 1);
    await peer.stop();
  });
});

it('a page that closes while it looks for what others left leaves it to the next one', async () => {
  const held = new Set<string>();
  const answer = new Deferred();
  const request = vi.fn(
    async (name: string, _: unknown, hold: (lock: object) => Promise<void>): Promise<void> => {
      if (name === 'db gone') await answer.promise;
      held.add(name);
      await hold({});
      held.delete(name);
    },
  );
  vi.stubGlobal('navigator', { locks: { request } });
  const store = new MemoryStore();
  vi.spyOn(store, 'writers').mockResolvedValue(['gone']);
  const nothing = (): void => {};
  const storage = new Storage(store, 'db', 'me', nothing, nothing, nothing);
  const adopt = vi.fn(async () => {});
  const adopting = storage.adoptFrom(adopt, false);
  await until(
    'it has asked for its own lease and the other',
    () => request.mock.calls.length === 2,
  );
  await storage.close();
  answer.resolve();
  await adopting;
  await until('no lease is held', () => held.size === 0);
  expect(adopt).not.toHaveBeenCalled();
  vi.unstubAllGlobals();
});

describe('a tab that the browser has suspended amid a write', () => {
  /** Holds what a transaction of that tab would, until what it gives is called. */
  async function suspended(name: string): Promise<() => void> {
    const request = indexedDB.open(name, 1);
    await new Promise((resolve) => {
      request.onsuccess = resolve;
    });
    const stores = [...request.result.objectStoreNames];
    const outbox = request.result.transaction(stores, 'readwrite').objectStore('outbox');
    let isSuspended = true;
    const hold = (): void => {
      if (isSuspended) outbox.count().onsuccess = hold;
      else request.result.close();
    };
    hold();
    return () => {
      isSuspended = false;
    };
  }

  it('keeps no other one from its server, nor from closing', async () => {
    const peer = await Peer.start();
    const client = new TopGunClient({ url: peer.url, WebSocket });
    clients.push(client);
    const numbers = client.getMap<number>('numbers');
    await numbers.set('before', 1).server;
    await numbers.synced;
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const resume = await suspended(`topgun ${peer.url} `);
    /** Gives how long something takes by the clock of the storage, which is 20 times as fast as the network's. */
    const msFor = async (what: Promise<unknown>): Promise<number> => {
      let isDone = false;
      void what.then(() => {
        isDone = true;
      });
      let ms = 0;
      for (; !isDone; ms += 100) {
        await vi.advanceTimersByTimeAsync(100);
        await new Promise((resolve) => setTimeout(resolve, 5));
      }
      return ms;
    };
    const first = numbers.set('first', 1);
    const others = client.getMap<number>('others');
    expect(await msFor(first.server)).toBeGreaterThan(29_000);
    expect(await first.local).toMatchObject({ ok: false, code: 'STORAGE_FAILED' });
    expect(await msFor(others.synced)).toBeLessThan(20_000);
    expect(await msFor(numbers.set('second', 1).server)).toBeLessThan(20_000);
    expect(await msFor(client.close())).toBeLessThan(70_000);
    expect(vi.getTimerCount()).toBe(0);
    vi.useRealTimers();
    resume();
    await peer.stop();
  });
});

describe('a tab whose storage the browser has deleted', () => {
  it('keeps what it had not sent all the same', async () => {
    const open = vi.spyOn(indexedDB, 'open');
    const client = new TopGunClient({ url: 'http://127.0.0.1:9', WebSocket, name: 'deleted' });
    client.connection.pause();
    const numbers = client.getMap<number>('numbers');
    await numbers.set('before', 1).local;
    const database = open.mock.results[0]?.value.result as IDBDatabase;
    vi.stubGlobal('indexedDB', new IDBFactory());
    database.onclose?.(new Event('close'));
    await numbers.set('after', 2).local;
    await client.close();
    const next = new TopGunClient({ url: 'http://127.0.0.1:9', WebSocket, name: 'deleted' });
    clients.push(next);
    next.connection.pause();
    const kept = next.getMap<number>('numbers');
    await kept.loaded;
    expect(Object.fromEntries(kept.entries())).toEqual({ before: 1, after: 2 });
    vi.unstubAllGlobals();
    open.mockRestore();
  });
});
