import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { type Card, MILK, set } from '../test/support/cards.ts';
import { connect, live, openOfflineTab, openTab, peer } from '../test/support/clients.ts';
import { haltElapsed } from '../test/support/elapsed.ts';
import { until } from '../test/support/until.ts';
import type { LiveMap } from './api.ts';
import type { TopGunClient } from './client.ts';
import { MemoryStore } from './memory-store.ts';

const column = (client: TopGunClient, list: string): LiveMap<Card> =>
  client.getMap<Card>('cards', { where: { list } });

/** The server takes all, and says that it has lost. */
function overrule(): void {
  peer.script = (message) =>
    message.type === 'OPS' ? [{ ...peer.ack(message), overruled: message.runs }] : null;
}

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
  overrule();
});

describe('a write that is overruled', () => {
  it('is done, and leaves the selections as the server has told them', async () => {
    const client = await live(connect());
    const [todo, doing] = [column(client, 'todo'), column(client, 'doing')];
    await Promise.all([todo.synced, doing.synced]);
    peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
    await until('the card is there', () => todo.has('a'));
    expect((await todo.update('a', { list: 'doing' }).server).ok).toBe(true);
    expect([todo.get('a'), todo.size, doing.size]).toEqual([MILK, 1, 0]);
  });

  it('leaves them from under a later one that still waits', async () => {
    const client = await live(connect());
    const todo = column(client, 'todo');
    await todo.synced;
    peer.script = (message) => (message.type === 'OPS' ? [] : null);
    const lost = todo.set('a', MILK);
    await until('it is sent', () => peer.of('OPS').length === 1);
    todo.update('a', { text: 'oat' });
    for (const ops of peer.of('OPS').slice(0, 1))
      peer.send({ ...peer.ack(ops), overruled: ops.runs });
    await lost.server;
    expect([todo.size, client.outbox.size]).toEqual([0, 1]);
  });

  it('stays in the whole map until what has outdone it is there', async () => {
    const cards = (await live(connect())).getMap<Card>('cards');
    await cards.set('a', MILK).server;
    expect(cards.get('a')).toEqual(MILK);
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

  it('comes to no selection of a tab that is opened before it is saved', async () => {
    haltElapsed(); // so that no checkpoint is due
    const cards = (await live(openTab())).getMap<Card>('cards');
    await cards.set('a', MILK).server;
    const two = openOfflineTab();
    const all = two.getMap<Card>('cards');
    await until('it has been told', () => all.has('a'));
    await all.loaded;
    const todo = column(two, 'todo');
    await todo.loaded;
    expect(todo.size).toBe(0);
  });

  it('comes to no selection of the next page where its map was not open', async () => {
    const storage = new MemoryStore();
    const first = connect({ storage });
    first.connection.pause();
    await first.getMap<Card>('cards').set('a', MILK).local;
    await first.close();
    const second = connect({ storage });
    await until('it is sent', () => peer.of('OPS').length > 0 && second.outbox.size === 0);
    await second.close();
    const third = connect({ storage });
    third.connection.pause();
    const [todo, cards] = [column(third, 'todo'), third.getMap<Card>('cards')];
    await until('the whole map has it', () => cards.has('a'));
    expect(todo.size).toBe(0);
  });
});
