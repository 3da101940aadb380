import 'fake-indexeddb/auto';
import { describe, expect, it, vi } from 'vitest';
import { STORE_CONTRACT } from '../test/support/store-contract.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import { MemoryStore } from './memory-store.ts';

describe('the memory store', () => {
  it.each(STORE_CONTRACT)('$name', async ({ run }) => {
    const store = new MemoryStore();
    await run(async () => store);
  });
});

/** A quick run; the one that counts is in Chromium. */
describe('the IndexedDB store on an imitation', () => {
  it.each(STORE_CONTRACT)('$name', async ({ name, run }) => {
    await run(async () => new IndexedDbStore(name));
  });

  it('waits for no answer of what the browser gives up, as where there is no room', async () => {
    const store = new IndexedDbStore('full');
    await store.open();
    vi.spyOn(IDBObjectStore.prototype, 'put').mockReturnValueOnce(new IDBRequest());
    vi.spyOn(IDBTransaction.prototype, 'commit').mockImplementationOnce(function (
      this: IDBTransaction,
    ) {
      this.abort();
    });
    const op = { writer: 'w', id: 1, map: 'm', key: 'k', cell: new Uint8Array(1), at: 1 };
    await expect(store.append([op])).rejects.toThrow('the transaction aborted');
    await store.close();
  });

  it('has kept nothing, and settles nothing, where the browser gives up behind all answers', async () => {
    const store = new IndexedDbStore('late');
    await store.open();
    const op = { writer: 'w', id: 1, map: 'm', key: 'k', cell: new Uint8Array(1), at: 1 };
    const { put } = IDBObjectStore.prototype;
    const failNext = (): unknown =>
      vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementationOnce(function (
        this: IDBObjectStore,
        ...args
      ) {
        const request = put.apply(this, args);
        request.addEventListener('success', () => queueMicrotask(() => this.transaction.abort()));
        return request;
      });
    failNext();
    vi.spyOn(IDBTransaction.prototype, 'commit').mockReturnValueOnce();
    await expect(store.append([op])).rejects.toThrow();

    await store.append([op]);
    failNext();
    await expect(store.commit({ slices: [], settled: [op], clockMs: 5 })).rejects.toThrow();
    expect(await store.readOps('w')).toHaveLength(1);
    await store.close();
  });
});
