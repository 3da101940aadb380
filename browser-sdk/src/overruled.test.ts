import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { type Card, DONE, MILK, set, stampAt } from '../test/support/cards.ts';
import { connect, live, openOfflineTab, peer } from '../test/support/clients.ts';
import { GridSlice } from '../test/support/grid-slice.ts';
import { STORE } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import type { LiveMap } from './api.ts';
import type { Cell } from './cell.ts';
import type { TopGunClient } from './client.ts';
import { FOREVER } from './life.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { valueCell } from './value-cell.ts';

const AS_VALUE = valueCell(stampAt(1), MILK, FOREVER);

const column = (client: TopGunClient, list: string): LiveMap<Card> =>
  client.getMap<Card>('cards', { where: { list } });

/** The server takes all, and says that it has lost: all, or the operation with some id. */
function overrule(id?: number): void {
  peer.script = (message) =>
    message.type === 'OPS'
      ? [{ ...peer.ack(message), overruled: id ? [id, 1] : message.runs }]
      : null;
}

/** Two columns of a board, with one card in the first. */
async function openBoard(
  card: Cell = set(1, MILK),
  given?: TopGunClient,
): Promise<[LiveMap<Card>, LiveMap<Card>]> {
  const client = given ?? (await live(connect()));
  const [todo, doing] = [column(client, 'todo'), column(client, 'doing')];
  await Promise.all([todo.synced, doing.synced]);
  peer.change(1, { map: todo.name, key: 'a', cell: card });
  await until('the card is there', () => todo.has('a'));
  return [todo, doing];
}

/** The first subscription finds by a comparison that the card has gone. */
async function compareAway(todo: LiveMap<Card>): Promise<void> {
  const server = new GridSlice(todo.name, partitionOf('a'), []);
  peer.script = (message) => (message.type === 'FETCH' ? [server.answer(message)] : null);
  peer.send(STORE, server.digest(peer.of('SUBSCRIBE')[0]?.subId ?? -1, 0));
  await until('it is compared', () => peer.of('FETCH').length > 0 && todo.status === 'synced');
}

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
  overrule();
});

describe('a write that is overruled', () => {
  it('is done, and brings its entry into no selection', async () => {
    const [todo, doing] = await openBoard();
    expect((await todo.update('a', { list: 'doing' }).server).ok).toBe(true);
    expect([todo.size, doing.size, doing.has('a')]).toEqual([0, 0, false]);
  });

  it('nor with one behind it that stands', async () => {
    const [todo, doing] = await openBoard();
    overrule(todo.update('a', { list: 'doing' }).id);
    await todo.update('a', { text: 'oat' }).server;
    expect(doing.size).toBe(0);
  });

  it('leaves one behind it that moves the entry again', async () => {
    const [todo, doing] = await openBoard();
    overrule(todo.update('a', { list: 'doing' }).id);
    await todo.update('a', { list: 'doing' }).server;
    expect(doing.get('a')).toEqual({ ...MILK, list: 'doing' });
  });

  it('still outdoes an own move before it', async () => {
    const [todo, doing] = await openBoard();
    todo.update('a', { list: 'doing' });
    const last = todo.update('a', { list: 'done', text: 'oat' });
    overrule(last.id);
    await last.server;
    expect([todo.size, doing.size]).toEqual([0, 0]);
  });

  it('brings back nothing older, for an update of a value to write it back', async () => {
    const [todo, doing] = await openBoard(AS_VALUE);
    await todo.update('a', { text: 'oat' }).server;
    expect(todo.get('a')?.text).toBe('oat');
    await todo.delete('a').server;
    await Promise.all([todo, doing].map((it) => it.update('a', { text: 'back' }).server));
    expect([todo.size, peer.operations.length]).toEqual([0, 2]);
  });

  it('nor by the selection that does not show it', async () => {
    const [todo, doing] = await openBoard(AS_VALUE);
    await todo.update('a', { list: 'doing', text: 'oat' }).server;
    expect(doing.size).toBe(0);
    doing.update('a', { list: 'todo' });
    expect(todo.get('a')).toEqual({ list: 'todo', text: 'oat' });
  });

  it('nor behind one that stands, by a selection that does not hear of its removal', async () => {
    const [todo, doing] = await openBoard(AS_VALUE);
    overrule(todo.update('a', { text: 'oat' }).id);
    await todo.update('a', { text: 'soy' }).server;
    const cell = valueCell(stampAt(Date.now() + 1_000), undefined, FOREVER);
    peer.change(2, { map: todo.name, key: 'a', cell });
    await until('it has gone', () => !todo.has('a'));
    await doing.update('a', { list: 'doing' }).server;
    expect(doing.size).toBe(0);
  });

  it('nor under a move that waits', async () => {
    const client = await live(connect());
    const [todo, doing] = await openBoard(set(1, MILK), client);
    await todo.delete('a').server;
    client.connection.pause();
    todo.update('a', { list: 'doing' });
    expect([todo.size, doing.size]).toEqual([0, 0]);
  });

  it('leaves an entry in one selection whose move has stood and is outdone later', async () => {
    const client = await live(connect());
    const [todo, doing] = await openBoard(set(1, MILK), client);
    const done = column(client, 'done');
    await done.synced;
    overrule(todo.update('a', { text: 'oat' }).id);
    await todo.update('a', { list: 'doing' }).server;
    expect(doing.has('a')).toBe(true);
    peer.change(2, { map: done.name, key: 'a', cell: set(Date.now() + 1_000, DONE) });
    await until('it has come', () => done.has('a'));
    expect(doing.has('a')).toBe(false);
  });

  it('lies over its entry again when an earlier change brings that', async () => {
    const [todo, doing] = await openBoard(AS_VALUE);
    await todo.update('a', { list: 'doing', text: 'oat' }).server;
    const cell = valueCell(stampAt(2), { ...MILK, list: 'doing' }, FOREVER);
    peer.change(2, { map: doing.name, key: 'a', cell });
    await until('it has come', () => doing.has('a'));
    expect([doing.get('a')?.text, doing.size]).toEqual(['oat', 1]);
  });

  it('is not saved with the selection that does not show it', async () => {
    const storage = new MemoryStore();
    const client = await live(connect({ storage }));
    const todo = column(client, 'todo');
    await todo.synced;
    await todo.set('a', MILK).server;
    await client.close();
    const next = connect({ storage });
    next.connection.pause();
    await column(next, 'todo').loaded;
    expect(column(next, 'todo').size).toBe(0);
  });

  it('goes with its entry where a comparison takes that away', async () => {
    const [todo] = await openBoard(AS_VALUE);
    await todo.update('a', { text: 'oat' }).server;
    await compareAway(todo);
    expect([todo.size, todo.has('a')]).toEqual([0, false]);
  });

  it('takes none with it that has come later and stands, as the store may lag', async () => {
    const [todo] = await openBoard(AS_VALUE);
    overrule(todo.update('a', { text: 'oat' }).id);
    await todo.update('a', { text: 'soy' }).server;
    await compareAway(todo);
    expect(todo.get('a')?.text).toBe('soy');
  });

  it('leaves the selections of other tabs, and stays in their whole maps', async () => {
    const [one, two] = [openOfflineTab(), openOfflineTab()];
    const [todo, cards] = [column(two, 'todo'), two.getMap<Card>('cards')];
    column(one, 'todo').set('a', MILK);
    await until('the other one has it', () => todo.has('a'));
    one.connection.resume();
    await until('it has left', () => !todo.has('a'));
    expect(cards.get('a')).toEqual(MILK);
  });

  it('leaves those of a tab that has shown it and taken it over', async () => {
    const [one, two] = [openOfflineTab(), openOfflineTab()];
    const todo = column(two, 'todo');
    await column(one, 'todo').set('a', MILK).local;
    await until('the other one has it', () => todo.has('a'));
    await one.close();
    two.connection.resume();
    await until('it is sent', () => peer.operations.length > 0 && two.outbox.size === 0);
    expect(todo.size).toBe(0);
  });
});
