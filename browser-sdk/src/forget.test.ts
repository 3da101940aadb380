import { forceCloseDatabase, IDBDatabase, IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { connect, live, openOfflineTab, openTab, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { TopGunClient } from './client.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import { MemoryStore } from './memory-store.ts';

const FORGOTTEN = { ok: false, code: 'FORGOTTEN' };

function rejectedBy(client: TopGunClient): string[] {
  const told: string[] = [];
  client.outbox.onRejected(({ item, rejection }) => told.push(`${item.key} ${rejection.code}`));
  return told;
}

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
});

describe('a client that is to forget', () => {
  it('leaves nothing in the browser, and says which writes are lost', async () => {
    const client = await live(openTab());
    const numbers = client.getMap<number>('numbers');
    await numbers.set('sent', 1).server;
    client.connection.pause();
    const told = rejectedBy(client);
    const unsent = numbers.set('unsent', 1);
    await unsent.local;
    expect(await indexedDB.databases()).toHaveLength(1);
    await client.forget();
    expect(await unsent.server).toMatchObject(FORGOTTEN);
    expect(await indexedDB.databases()).toEqual([]);
    expect(client.connection).toMatchObject({ state: 'closed', error: { code: 'FORGOTTEN' } });
    expect(told).toEqual(['unsent FORGOTTEN']);
    expect(client.outbox.size).toBe(0);
    const next = openOfflineTab().getMap('numbers');
    await next.loaded;
    expect(next.size).toBe(0);
  });

  it('closes that of a tab whose database the browser has closed, as for Clear-Site-Data', async () => {
    const used = vi.spyOn(IDBDatabase.prototype, 'transaction');
    const other = openOfflineTab();
    await other.getMap('numbers').loaded;
    const database = used.mock.contexts[0] as IDBDatabase;
    const closed = new Promise((resolve) => database.addEventListener('close', resolve));
    forceCloseDatabase(database as never);
    await closed;
    await openOfflineTab().forget();
    await until('it is told', () => other.connection.error?.code === 'FORGOTTEN');
  });

  it('has a store leave nothing with its page that it was storing when it was told', async () => {
    const setItem = vi.fn();
    vi.stubGlobal('localStorage', { setItem, removeItem() {} });
    const store = new IndexedDbStore('left');
    const op = { writer: 'w', id: 1, map: 'm', key: 'k', at: 0, cell: new Uint8Array() };
    let storing: Promise<unknown> | undefined;
    await store.open(() => {
      storing ??= store.append([op]).catch(String);
      store.leave();
    });
    await new IndexedDbStore('left').forget();
    expect(await storing).toContain('not open');
    await store.close();
    expect(setItem).not.toHaveBeenCalled();
  });

  it('closes those of other tabs, which keep nothing any more', async () => {
    const [one, other] = [openOfflineTab(), openOfflineTab()];
    const numbers = other.getMap<number>('numbers');
    const told = rejectedBy(other);
    const stored = numbers.set('stored', 1);
    await stored.local;
    const forgotten = one.forget();
    const late = numbers.set('late', 1);
    await forgotten;
    expect(await stored.server).toMatchObject(FORGOTTEN);
    expect(await late.server).toMatchObject(FORGOTTEN);
    expect(told).toEqual(['stored FORGOTTEN', 'late FORGOTTEN']);
    expect(numbers.size).toBe(0);
    expect(other.connection).toMatchObject({ state: 'closed', error: { code: 'FORGOTTEN' } });
    expect(await numbers.set('later', 1).local).toMatchObject({ code: 'CLOSED' });
    await other.close();
    expect(await indexedDB.databases()).toEqual([]);
    expect(peer.operations).toEqual([]);
  });

  it('forgets also what it could not open', async () => {
    const before = openOfflineTab();
    await before.getMap('numbers').set('a', 1).local;
    await before.close();
    vi.spyOn(indexedDB, 'open').mockImplementationOnce(() => {
      throw new Error('not now');
    });
    const client = openOfflineTab();
    await until('it has no storage', () => client.connection.error?.code === 'STORAGE_FAILED');
    await client.forget();
    expect(await indexedDB.databases()).toEqual([]);
  });

  it('says so if something hangs that has it open', async () => {
    const client = openOfflineTab();
    await client.getMap('numbers').set('a', 1).local;
    await client.close();
    const [{ name = '' } = {}] = await indexedDB.databases();
    const request = indexedDB.open(name);
    await new Promise((resolve) => request.addEventListener('success', resolve));
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const refused = expect(client.forget()).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    await vi.waitFor(() => expect(vi.getTimerCount()).toBe(1));
    await vi.advanceTimersByTimeAsync(30_000);
    vi.useRealTimers();
    await refused;
    expect(client.connection.error).toBeUndefined();
    request.result.close();
    await client.forget();
    expect(await indexedDB.databases()).toEqual([]);
  });

  it('leaves nothing in a store that clients share', async () => {
    const storage = new MemoryStore();
    const client = connect({ storage });
    client.connection.pause();
    await client.getMap('todos').set('a', 1).local;
    await client.forget();
    const next = connect({ storage });
    const map = next.getMap('todos');
    await map.loaded;
    expect([map.size, next.outbox.size]).toEqual([0, 0]);
  });

  it('forgets also where the store does not close well', async () => {
    const storage = new MemoryStore();
    const client = connect({ storage });
    client.connection.pause();
    const unsent = client.getMap('todos').set('a', 1);
    await unsent.local;
    vi.spyOn(storage, 'close').mockRejectedValueOnce(new Error('planted'));
    await client.forget();
    expect(await unsent.server).toMatchObject(FORGOTTEN);
    expect(client.connection.error?.code).toBe('FORGOTTEN');
    expect(await storage.writers()).toEqual([]);
  });

  it('has a page that was kept for the Back button load anew, also where deleting fails', async () => {
    const reload = vi.fn();
    vi.stubGlobal('window', new EventTarget());
    vi.stubGlobal('location', { reload });
    vi.spyOn(MemoryStore.prototype, 'forget').mockRejectedValueOnce(new Error('planted'));
    await expect(connect({ storage: 'memory' }).forget()).rejects.toMatchObject({
      code: 'STORAGE_FAILED',
    });
    window.dispatchEvent(Object.assign(new Event('pageshow'), { persisted: true }));
    expect(reload).toHaveBeenCalledOnce();
  });
});
