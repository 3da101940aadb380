import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { describe, expect, it, vi } from 'vitest';
import { type Card, DONE, MILK, set, stampAt, update } from '../test/support/cards.ts';
import { connect, live, openOfflineTab, peer } from '../test/support/clients.ts';
import { GridSlice } from '../test/support/grid-slice.ts';
import { STORE } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import type { Change, LiveMap } from './api.ts';
import { blockOf } from './block-codec.ts';
import type { Cell } from './cell.ts';
import type { TopGunClient } from './client.ts';
import { join } from './join.ts';
import { FOREVER } from './life.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { valueCell } from './value-cell.ts';

const column = (client: TopGunClient, list: string): LiveMap<Card> =>
  client.getMap<Card>('cards', { where: { list } });

/** A chunk of what a subscriber is first sent. */
function sendChunk(map: string, key: string, cell: Cell): void {
  const subId = peer.of('SUBSCRIBE').find(({ maps }) => maps[0] === map)?.subId ?? -1;
  const block = blockOf([{ map, key, cell }]);
  const partition = partitionOf(key);
  peer.send(STORE, { type: 'SNAPSHOT', subId, partition, ref: 0, seq: 1, more: false, block });
}

/** Has a subscriber repair a partition, which has just this entry or none. */
function compare(map: string, key: string, cell?: Cell): void {
  const subId = peer.of('SUBSCRIBE').findLast(({ maps }) => maps[0] === map)?.subId ?? -1;
  const server = new GridSlice(map, partitionOf(key), cell ? [[key, cell]] : []);
  peer.script = (message) => (message.type === 'FETCH' ? [server.answer(message)] : null);
  peer.send(STORE, server.digest(subId, 0));
}

/** Two columns of a board, with one card in the first, and no connection. */
async function openBoard(
  storage: MemoryStore | 'memory' = 'memory',
): Promise<[TopGunClient, LiveMap<Card>, LiveMap<Card>]> {
  const client = await live(connect({ storage }));
  const [todo, doing] = [column(client, 'todo'), column(client, 'doing')];
  await Promise.all([todo.synced, doing.synced]);
  peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
  await until('the card is there', () => todo.has('a'));
  client.connection.pause();
  return [client, todo, doing];
}

function changesOf(map: LiveMap<Card>): Change<Card>[] {
  const changes: Change<Card>[] = [];
  map.subscribe((batch) => changes.push(...batch.changes));
  return changes;
}

describe('a selection of a map', () => {
  it('is one for the same values, and is asked for by its name', async () => {
    const client = connect();
    const todo = column(client, 'todo');
    expect(todo.name).toBe('cards?{"list":"todo"}');
    expect(column(client, 'todo')).toBe(todo);
    expect(client.getMap(todo.name)).toBe(todo);
    expect([column(client, 'doing'), client.getMap('cards')]).not.toContain(todo);
    await todo.synced;
    expect(peer.of('SUBSCRIBE').map(({ maps }) => maps[0])).toContain(todo.name);
    expect(client.release(todo.name)).toBe(true);
    await Promise.resolve();
    expect(column(client, 'todo')).not.toBe(todo);
  });

  it('is there of maps of objects only', () => {
    const client = connect();
    for (const open of [
      () => client.getORMap('cards?{"list":"todo"}'),
      () => client.getCounters('cards?{"list":"todo"}'),
      () => client.getMap('cards?{"b":1,"a":1}'),
      () => client.getMap('cards?'),
      () => client.getMap('my cards', { where: { list: 'todo' } }),
      () => client.getMap('cards', { where: { list: 'x'.repeat(1_024) } }),
    ]) {
      expect(open).toThrow(expect.objectContaining({ code: 'INVALID_MAP_NAME' }));
    }
  });

  it('has what is written through it in the map, and shows it if it is selected', async () => {
    const client = await live(connect());
    const todo = column(client, 'todo');
    const writes = [todo.set('a', MILK), todo.set('b', { ...MILK, list: 'doing' })];
    expect([...todo.entries()]).toEqual([['a', MILK]]);
    expect([todo.size, todo.isPending('a')]).toEqual([1, true]);
    await Promise.all(writes.map(({ server }) => server));
    expect(peer.operations.map(({ map }) => map)).toEqual(['cards', 'cards']);
    expect([...todo.entries()]).toEqual([['a', MILK]]);
    expect([todo.size, todo.isPending('a')]).toEqual([1, false]);
  });

  it('does not get back what has left it, by a chunk that was read before', async () => {
    const todo = column(await live(connect()), 'todo');
    await todo.synced;
    peer.change(2, { map: todo.name, key: 'a', cell: set(2, { ...MILK, list: 'doing' }) });
    sendChunk(todo.name, 'a', set(1, MILK));
    peer.change(3, { map: todo.name, key: 'b', cell: set(3, MILK) });
    await until('all has come', () => todo.has('b'));
    expect([todo.has('a'), todo.size]).toEqual([false, 1]);
  });

  it('has a change that overtook the chunk with the entry', async () => {
    const todo = column(await live(connect()), 'todo');
    await todo.synced;
    peer.change(2, { map: todo.name, key: 'a', cell: update(2, { text: 'oat milk' }) });
    sendChunk(todo.name, 'a', set(1, MILK));
    await until('the entry is there', () => todo.has('a'));
    expect(todo.get('a')).toEqual({ ...MILK, text: 'oat milk' });
  });

  it('does not keep what came during a repair and left without a word', async () => {
    const name = 'cards?{"list":"todo"}';
    const server = new GridSlice(name, partitionOf('a'), [['a', set(1, MILK)]]);
    const { script } = peer;
    let hasLeft = false;
    peer.script = (message, self) => {
      if (message.type === 'SUBSCRIBE') {
        const { subId } = message;
        return [STORE, server.digest(subId, 0), { type: 'SYNCED', subId }];
      }
      if (message.type !== 'FETCH') return script(message, self);
      if (hasLeft) return [server.answer(message)];
      hasLeft = true;
      self.change(1, { map: name, key: 'a', cell: set(1, MILK) });
      server.cells.clear();
      return [server.digest(message.subId, 0), server.answer(message)];
    };
    const todo = column(connect(), 'todo');
    await todo.synced;
    expect(todo.size).toBe(0);
  });

  it('is there again from what is kept', async () => {
    const client = await live(connect({ storage: new MemoryStore() }));
    const todo = column(client, 'todo');
    await todo.synced;
    peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
    peer.change(2, { map: todo.name, key: 'b', cell: set(1, MILK) });
    peer.change(3, { map: todo.name, key: 'b', cell: update(2, { list: 'doing' }) });
    await until('one is left', () => todo.has('a') && !todo.has('b'));
    client.release(todo.name);
    await Promise.resolve();
    client.connection.pause();
    const again = column(client, 'todo');
    expect(again).not.toBe(todo);
    await again.loaded;
    expect([...again.entries()]).toEqual([['a', MILK]]);
  });

  it('is not let go of before what is written to its map is sent', async () => {
    const [client, todo, doing] = await openBoard(new MemoryStore());
    client.release(doing.name);
    todo.update('a', { list: 'doing' });
    await Promise.resolve();
    expect(column(client, 'doing')).toBe(doing);
  });

  it('waits only for what was written before its release where nothing is kept', async () => {
    const [client, todo, doing] = await openBoard();
    const moved = todo.update('a', { list: 'doing' });
    client.release(todo.name);
    await Promise.resolve();
    peer.script = (message) => (message.type === 'OPS' && message.runs[0] !== moved.id ? [] : null);
    client.connection.subscribe(({ state }) => state === 'live' && doing.set('b', MILK)); // never answered
    client.connection.resume();
    await moved.server;
    expect(doing.get('a')).toEqual({ ...MILK, list: 'doing' }); // of which only the other one had the text
    await until('it is let go of', () => peer.of('UNSUBSCRIBE').length === 1);
  });
});

describe('an entry that is changed offline', () => {
  it('goes from one selection to another one at once, and stays there when the server has it', async () => {
    const [client, todo, doing] = await openBoard();
    const [left, entered] = [changesOf(todo), changesOf(doing)];
    todo.update('a', { list: 'doing' });
    expect([todo.size, doing.size]).toEqual([0, 1]);
    const card = { ...MILK, list: 'doing' };
    expect(doing.get('a')).toEqual(card);
    client.connection.resume();
    await until('it is sent', () => client.outbox.size === 0);
    // Only now the server tells of it.
    for (const { cell } of peer.operations) peer.change(2, { map: todo.name, key: 'a', cell });
    peer.change(3, { map: todo.name, key: 'b', cell: set(1, MILK) });
    await until('all has come', () => todo.has('b'));
    expect(left.filter(({ key }) => key === 'a')).toEqual([{ key: 'a', value: undefined }]);
    expect(entered).toEqual([{ key: 'a', value: card }]);
  });

  it('comes to another selection with what others have changed behind an own write', async () => {
    const [client, todo, doing] = await openBoard();
    client.connection.resume();
    const written = await todo.update('a', { list: 'todo' }).server;
    const laterMs = written.ok ? written.stamp.ms + 1 : 0;
    peer.change(2, { map: todo.name, key: 'a', cell: update(laterMs, { text: 'oat' }) });
    await until('it has come', () => todo.get('a')?.text === 'oat');
    client.connection.pause();
    todo.update('a', { list: 'doing' });
    expect(doing.get('a')).toEqual({ list: 'doing', text: 'oat' });
  });

  it.each(['a chunk', 'a comparison'])(
    'is in one selection only where its move has lost, once %s has brought it to another',
    async (how) => {
      const [client, todo, doing] = await openBoard();
      const done = column(client, 'done');
      const moved = todo.update('a', { list: 'doing' });
      client.connection.resume();
      await Promise.all([moved.server, done.synced]);
      expect(doing.has('a')).toBe(true);
      const cell = join(set(1, MILK), update(Date.now() + 1_000, { list: 'done' }));
      if (how === 'a chunk') sendChunk(done.name, 'a', cell);
      else compare(done.name, 'a', cell);
      await until('it has come', () => done.has('a'));
      expect([todo.size, doing.size, doing.has('a')]).toEqual([0, 0, false]);
    },
  );

  it('is in one selection only where its move has lost and waits for its answer', async () => {
    const [client, todo, doing] = await openBoard();
    const { script } = peer;
    peer.script = (message, self) => (message.type === 'OPS' ? [] : script(message, self));
    todo.update('a', { list: 'doing' });
    client.connection.resume();
    await until('it is sent', () => peer.of('OPS').length > 0);
    peer.change(2, { map: todo.name, key: 'a', cell: update(Date.now() + 1_000, MILK) });
    await until('it is back', () => todo.has('a'));
    expect([doing.size, todo.isPending('a')]).toEqual([0, true]);
  });

  it('stays in the one that it has come to, though a comparison takes it from the other first', async () => {
    const [client, todo, doing] = await openBoard();
    client.connection.resume();
    await todo.update('a', { list: 'doing' }).server;
    compare(todo.name, 'a');
    await until('it is compared', () => peer.of('FETCH').length > 0 && todo.status === 'synced');
    // The news that it has left, which the comparison has overtaken.
    for (const { cell } of peer.operations) peer.change(2, { map: todo.name, key: 'a', cell });
    sendChunk(todo.name, 'b', set(1, MILK));
    await until('all has come', () => todo.has('b'));
    expect(doing.get('a')).toEqual({ ...MILK, list: 'doing' });
  });

  it('comes back if the server refuses that', async () => {
    const [client, todo, doing] = await openBoard();
    todo.update('a', { list: 'doing' });
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'REFUSED')] : null);
    client.connection.resume();
    await until('it is back', () => todo.has('a'));
    expect([todo.get('a'), todo.size, doing.size]).toEqual([MILK, 1, 0]);
  });

  it('is changed as a whole through any selection of its map', async () => {
    const [, todo, doing] = await openBoard();
    todo.update('a', { list: 'doing' });
    todo.update('a', { list: 'todo' });
    expect([todo.get('a'), doing.size]).toEqual([MILK, 0]);
    doing.delete('a');
    expect(todo.size).toBe(0);
  });

  it('shows in the selections of other tabs, too', async () => {
    vi.stubGlobal('indexedDB', new IDBFactory());
    vi.stubGlobal('IDBKeyRange', IDBKeyRange);
    const [one, two] = [openOfflineTab(), openOfflineTab()];
    const [todo, doing] = [column(two, 'todo'), column(two, 'doing')];
    const cards = one.getMap<Card>('cards');
    cards.set('a', MILK);
    await until('the other one has it', () => todo.has('a'));
    cards.update('a', { list: 'doing' });
    await until('it has moved', () => doing.has('a'));
    expect([todo.size, doing.get('a')]).toEqual([0, { ...MILK, list: 'doing' }]);
  });

  it('is found after a reload in whichever order the selections are loaded', async () => {
    const storage = new MemoryStore();
    const before = await live(connect({ storage }));
    const todo = column(before, 'todo');
    await todo.synced;
    peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
    await until('the card is there', () => todo.has('a'));
    before.connection.pause();
    todo.update('a', { list: 'doing' });
    await before.close();
    const after = connect({ storage });
    after.connection.pause();
    const doing = column(after, 'doing');
    await doing.loaded;
    expect(doing.size).toBe(0);
    await column(after, 'todo').loaded;
    expect(doing.get('a')).toEqual({ ...MILK, list: 'doing' });
  });

  it('is found in a selection that is loaded only when its move is acknowledged', async () => {
    const storage = new MemoryStore();
    await (await openBoard(storage))[0].close();
    const client = await live(connect({ storage }));
    const doing = column(client, 'doing');
    await doing.update('a', { list: 'doing' }).server;
    client.connection.pause();
    await column(client, 'todo').loaded;
    expect(doing.get('a')).toEqual({ ...MILK, list: 'doing' });
  });
});

describe('what is written through a selection', () => {
  it('is kept where it belongs, and compared once the server is back, though that has told nothing of it yet', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const columns = [column(client, 'todo'), column(client, 'doing')];
    await Promise.all(columns.map(({ synced }) => synced));
    for (const { name } of columns) sendChunk(name, 'a', set(1, MILK));
    await until('the card is there', () => columns[0]?.has('a') === true);
    await columns[0]?.update('a', { list: 'doing' }).server;
    await client.close();
    const again = connect({ storage });
    again.connection.pause();
    const kept = [column(again, 'todo'), column(again, 'doing')];
    await Promise.all(kept.map(({ loaded }) => loaded));
    expect(kept.map((it) => it.get('a'))).toEqual([undefined, { ...MILK, list: 'doing' }]);
    again.connection.resume();
    await until('it subscribes again', () => peer.of('SUBSCRIBE').length === 4);
    const [, doing] = peer.of('SUBSCRIBE').slice(-2);
    const nowhere = { storeId: '0000000000000000', incarnation: 0 };
    expect(doing?.positions).toEqual([{ ...nowhere, seqs: [partitionOf('a'), 0] }]);
  });

  it('has no selection saved that it does not concern', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const columns = ['todo', 'doing'].map((list) => column(client, list));
    await Promise.all(columns.map(({ synced }) => synced));
    await columns[1]?.set('a', MILK).server;
    await client.close();
    const kept = await Promise.all(columns.map(({ name }) => storage.readMap(name)));
    expect(kept.map((slices) => slices.length)).toEqual([1, 0]);
  });

  it('is gone after a reload though only its making was saved, and nothing was told', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const todo = column(client, 'todo');
    await todo.synced;
    await todo.set('a', MILK).server;
    await until('it is saved', async () => (await storage.readMap(todo.name)).length > 0);
    await todo.delete('a').server;
    await client.close();
    const again = connect({ storage });
    again.connection.pause();
    const kept = column(again, 'todo');
    await kept.loaded;
    expect(kept.get('a')).toBeUndefined();
  });

  it('is shown and changed where it is set again offline, though it has left as a value', async () => {
    const client = await live(connect());
    const todo = column(client, 'todo');
    await todo.synced;
    peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
    peer.change(2, { map: todo.name, key: 'a', cell: valueCell(stampAt(2), undefined, FOREVER) });
    peer.change(3, { map: todo.name, key: 'b', cell: set(3, MILK) });
    await until('all has come', () => todo.has('b'));
    client.connection.pause();
    todo.set('a', MILK);
    expect(todo.get('a')).toEqual(MILK);
    todo.update('a', { text: 'oat milk' });
    expect(todo.get('a')).toEqual({ ...MILK, text: 'oat milk' });
  });

  it('does not come back offline into one that it has left since', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const todo = column(client, 'todo');
    await todo.synced;
    await todo.set('a', MILK).server;
    peer.change(1, { map: todo.name, key: 'a', cell: set(Date.now(), MILK) });
    peer.change(2, { map: todo.name, key: 'a', cell: set(Date.now() + 1_000, DONE) });
    peer.change(3, { map: todo.name, key: 'b', cell: set(1, MILK) });
    await until('all has come', () => todo.has('b'));
    expect(todo.has('a')).toBe(false);
    await client.close();
    const again = connect({ storage });
    again.connection.pause();
    const cards = column(again, 'todo');
    await cards.loaded;
    await Promise.resolve();
    expect([...cards.entries()]).toEqual([['b', MILK]]);
  });
});
