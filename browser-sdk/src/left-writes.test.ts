import 'fake-indexeddb/auto';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { IndexedDbStore } from './indexeddb-store.ts';
import type { StoredOp } from './store.ts';

/** A browser's: its entries are its properties. */
class LocalStorage {
  [key: string]: unknown;

  getItem(key: string): unknown {
    return this[key] ?? null;
  }

  setItem(key: string, text: string): void {
    this[key] = text;
  }

  removeItem(key: string): void {
    delete this[key];
  }
}

describe('a page that goes while it stores a write', () => {
  const op: StoredOp = {
    writer: 'w',
    id: 7,
    map: 'm',
    key: 'k',
    cell: Uint8Array.of(0, 255),
    at: 1,
  };
  let kept: LocalStorage;

  beforeEach(() => {
    kept = new LocalStorage();
    vi.stubGlobal('localStorage', kept);
    vi.stubGlobal('window', { localStorage: kept });
  });

  afterEach(() => {
    vi.unstubAllGlobals();
  });

  it('leaves it where another one finds it, though that was open before', async () => {
    const [before, after] = [new IndexedDbStore('left'), new IndexedDbStore('left')];
    await Promise.all([before.open(), after.open()]);
    const storing = before.append([op]);
    before.leave();
    const left = { ...kept };
    await storing;
    // As if it had not got there.
    Object.assign(kept, left);
    await before.commit({ slices: [], settled: [op], clockMs: 0 });
    expect(await before.readOps('w')).toEqual([]);
    expect(await after.writers()).toEqual(['w']);
    expect(await after.readOps('w')).toEqual([op]);
    expect(Object.keys(kept)).toEqual([]);
    await Promise.all([before.close(), after.close()]);
  });

  it('leaves nothing once it is stored, as it may come back', async () => {
    const store = new IndexedDbStore('back');
    await store.open();
    const storing = store.append([op]);
    store.leave();
    expect(Object.keys(kept)).toEqual([expect.stringMatching(/ back$/)]);
    await storing;
    expect(Object.keys(kept)).toEqual([]);
    await store.close();
  });

  it('leaves all of two batches that begin with the same write, and that as it is in the later one', async () => {
    const store = new IndexedDbStore('twice');
    await store.open();
    const ops = [
      { ...op, cell: Uint8Array.of(1) },
      { ...op, id: 8 },
      { ...op, id: 9 },
    ] as const;
    const storing = Promise.all([store.append([op, ops[1]]), store.append([ops[0], ops[2]])]);
    store.leave();
    const left = Object.entries(kept).reverse(); // a browser has an order of its own
    await storing;
    // As if they had not got there.
    Object.assign(kept, Object.fromEntries(left));
    await store.commit({ slices: [], settled: ops, clockMs: 0 });
    await store.writers();
    expect(await store.readOps('w')).toEqual(ops);
    await store.close();
  });

  it('leaves in its place what an earlier page has left', async () => {
    const text = JSON.stringify([{ ...op, cell: [...op.cell] }]);
    kept.setItem('1 w again', text);
    const store = new IndexedDbStore('again');
    await store.open();
    const storing = store.writers();
    store.leave();
    expect({ ...kept }).toEqual({ '1 w again': text });
    await storing;
    await store.close();
  });

  it('leaves what there is room for', async () => {
    const store = new IndexedDbStore('narrow');
    await store.open();
    const setItem = kept.setItem.bind(kept);
    vi.spyOn(kept, 'setItem').mockImplementation((key, text) => {
      if (text.length > 100) throw new DOMException('', 'QuotaExceededError');
      setItem(key, text);
    });
    const large = { ...op, id: 6, cell: new Uint8Array(100) };
    const storing = Promise.all([store.append([large]), store.append([op])]);
    store.leave();
    expect(Object.values(kept)).toContainEqual(expect.stringContaining('"id":7'));
    await storing;
    await store.close();
  });

  it('keeps no later one waiting for what it saves, though the browser keeps it', async () => {
    const store = new IndexedDbStore('cached');
    await store.open();
    const saving = store.commit({ slices: [], settled: [op], clockMs: 5 });
    for (let turn = 0; turn < 10; turn++) await Promise.resolve(); // it has begun
    store.leave();
    await expect(saving).rejects.toThrow();
    await store.commit({ slices: [], settled: [op], clockMs: 5 });
    store.leave();
    await store.close();
  });

  it('leaves it though what it saves is being committed', async () => {
    const store = new IndexedDbStore('committing');
    await store.open();
    const saving = store.commit({ slices: [], settled: [], clockMs: 5 });
    const storing = store.append([op]);
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    const abort = vi.spyOn(IDBTransaction.prototype, 'abort').mockImplementation(() => {
      throw new DOMException('', 'InvalidStateError');
    });
    store.leave();
    expect(abort).toHaveBeenCalledOnce();
    abort.mockRestore();
    expect(Object.keys(kept)).toEqual([expect.stringMatching(/ committing$/)]);
    await Promise.all([saving, storing]);
    await store.close();
  });

  it('leaves nothing where all is to be forgotten, but for another one', async () => {
    const [store, other] = [new IndexedDbStore('forgotten'), new IndexedDbStore('other')];
    await Promise.all([store.open(), other.open()]);
    const storing = Promise.all([store.append([op]), other.append([op])]);
    for (const it of [store, other]) it.leave();
    const left = { ...kept };
    await storing;
    Object.assign(kept, left);
    await Promise.all([store.close(), other.close()]);
    await store.forget();
    expect(Object.keys(kept)).toEqual([expect.stringMatching(/ other$/)]);
  });

  it('keeps no later one from its store, though what it left has no room there or is broken', async () => {
    class Full extends IndexedDbStore {
      override async append(ops: readonly StoredOp[]): Promise<void> {
        if (ops[0]?.id === op.id) throw new DOMException('', 'QuotaExceededError');
        await super.append(ops);
      }
    }
    const left = [JSON.stringify([{ ...op, cell: [...op.cell] }]), '[', '{}', '[{}]'];
    for (const [i, text] of left.entries()) kept.setItem(`w ${i} full`, text);
    const full = new Full('full');
    await full.open();
    expect(await full.writers()).toEqual([]);
    expect(Object.keys(kept)).toEqual(['w 0 full']);
    const after = new IndexedDbStore('full');
    await after.open();
    expect(await after.writers()).toEqual(['w']);
    expect(Object.keys(kept)).toEqual([]);
    await Promise.all([full.close(), after.close()]);
  });
});
