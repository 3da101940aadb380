import { afterEach, describe, expect, inject, it } from 'vitest';
import { WebSocket } from 'ws';
import {
  type ClientOptions,
  type LiveMap,
  MemoryStore,
  TopGunClient,
  type Write,
} from '../../src/index.ts';
import { until } from '../support/until.ts';

interface Card {
  readonly list: string;
  readonly text: string;
}

const LISTS = ['todo', 'doing', 'done'];

const url = inject('nodeUrl');
const clients: TopGunClient[] = [];
let mapNumber = 0;

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

function connect(options: Partial<ClientOptions> = {}): TopGunClient {
  const client = new TopGunClient({ url, WebSocket, storage: 'memory', ...options });
  clients.push(client);
  return client;
}

/** A map that no other test uses. */
function freshMap(): string {
  return `cards-${++mapNumber}`;
}

/** The keys of a map, in order. */
function keysOf(map: LiveMap<Card>): string {
  return Array.from(map.entries(), ([key]) => key)
    .sort()
    .join();
}

describe('a selection of a map', () => {
  it('has the entries that hold its values, those that come to and no others', async () => {
    const name = freshMap();
    const cards = connect().getMap<Card>(name);
    await cards.set('a', { list: 'todo', text: 'milk' }).server;
    await cards.set('b', { list: 'done', text: 'bread' }).server;
    const todo = connect().getMap<Card>(name, { where: { list: 'todo' } });
    await todo.synced;
    expect([...todo.entries()]).toEqual([['a', { list: 'todo', text: 'milk' }]]);
    await cards.update('b', { list: 'todo' }).server;
    await until('it has come whole', () => todo.get('b')?.text === 'bread');
    await cards.update('a', { text: 'oat milk' }).server;
    await until('it has changed', () => todo.get('a')?.text === 'oat milk');
    await cards.update('a', { list: 'done' }).server;
    await cards.delete('b').server;
    await until('both have left', () => todo.size === 0);
  });

  it('is right again after a time offline, in which entries came and went', async () => {
    const name = freshMap();
    const storage = new MemoryStore();
    const cards = connect().getMap<Card>(name);
    for (const key of ['a', 'b', 'c']) await cards.set(key, { list: 'todo', text: key }).server;
    await cards.set('d', { list: 'done', text: 'd' }).server;
    const client = connect({ storage });
    const where = { list: 'todo' };
    const before = client.getMap<Card>(name, { where });
    await before.synced;
    expect(keysOf(before)).toBe('a,b,c');
    await client.close();
    await cards.update('a', { list: 'done' }).server;
    await cards.delete('b').server;
    await cards.update('d', { list: 'todo' }).server;
    const after = connect({ storage }).getMap<Card>(name, { where });
    await after.loaded;
    expect(keysOf(after)).toBe('a,b,c');
    await after.synced;
    expect(keysOf(after)).toBe('c,d');
  });

  it.each<[string, (cards: LiveMap<Card>) => Write]>([
    ['moved it later', (cards) => cards.update('a', { list: 'done' })],
    ['set it anew', (cards) => cards.set('a', { list: 'done', text: 'bread' })],
    ['removed it', (cards) => cards.delete('a')],
  ])('shows an own move no longer than until its answer where another has %s', async (_, other) => {
    const name = freshMap();
    const cards = connect().getMap<Card>(name);
    await cards.set('a', { list: 'todo', text: 'milk' }).server;
    const client = connect();
    const todo = client.getMap<Card>(name, { where: { list: 'todo' } });
    const doing = client.getMap<Card>(name, { where: { list: 'doing' } });
    await Promise.all([todo.synced, doing.synced]);
    client.connection.pause();
    const moved = todo.update('a', { list: 'doing', text: 'oat milk' });
    const movedMs = Date.now();
    await until('it is later by any clock here', () => Date.now() > movedMs + 100);
    await other(cards).server;
    expect(keysOf(doing)).toBe('a');
    client.connection.resume();
    expect((await moved.server).ok).toBe(true);
    expect([keysOf(doing), doing.size]).toEqual(['', 0]);
    await until('it has left the other one, too', () => todo.size === 0);
  });

  it('is what a filter finds in the map, whatever two people move at a time', async () => {
    const name = freshMap();
    const boards = [connect(), connect()].map((client) =>
      LISTS.map((list) => client.getMap<Card>(name, { where: { list } })),
    );
    const cards = connect().getMap<Card>(name);
    await Promise.all([cards, ...boards.flat()].map(({ synced }) => synced));
    for (let i = 0; i < 600; i++) {
      const column = boards[i % 2]?.[i % 3];
      const list = LISTS[(i * 7) % 3] as string;
      if (i < 60) column?.set(`${i % 30}`, { list, text: `${i}` });
      else if (i % 5 === 0) column?.update(`${i % 30}`, { text: `${i}` });
      else column?.update(`${(i * 11) % 30}`, { list });
      if (i % 50 === 0) await new Promise((resolve) => setTimeout(resolve));
    }
    await until('all is sent', () => clients.every(({ outbox }) => outbox.size === 0));
    const found = (list: string): string =>
      JSON.stringify([...cards.entries()].filter(([, card]) => card.list === list).sort());
    await until('all agree', () =>
      boards.every((board) =>
        board.every((column, i) => {
          return JSON.stringify([...column.entries()].sort()) === found(LISTS[i] as string);
        }),
      ),
    );
    expect(cards.size).toBe(30);
  });
});
