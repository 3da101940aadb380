import { describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { AckLevel, ClientOptions } from './api.ts';
import { isVisible } from './cell.ts';
import { FOREVER } from './life.ts';
import type { Level } from './message.ts';
import { valueCell } from './value-cell.ts';

interface Todo {
  readonly text: string;
  readonly done: boolean;
}

describe('a write', () => {
  it('is visible at once and settles at the level of the server', async () => {
    const todos = connect().getMap<Todo>('todos');
    const write = todos.set('a', { text: 'milk', done: false });
    expect(todos.get('a')).toEqual({ text: 'milk', done: false });
    expect(await write.local).toEqual({ ok: true });
    expect(await write.server).toMatchObject({ ok: true, level: 'persisted' });
  });

  it('is pending until the server has it at the level that counts as done', async () => {
    const levels: Level[] = [1, 2];
    peer.script = (message, self) =>
      message.type === 'OPS' ? [{ ...self.ack(message), level: levels.shift() ?? 2 }] : null;
    const client = connect();
    const maps = [
      client.getMap<number>('numbers'),
      client.getORMap<number>('sets'),
      client.getCounters('counters'),
    ] as const;
    const [numbers, sets, counters] = maps;
    const pending = (): boolean[] => maps.map((map) => map.isPending('a'));
    expect(pending()).toEqual([false, false, false]);
    const writes = [numbers.set('a', 1), sets.add('a', 1), counters.add('a')];
    expect(pending()).toEqual([true, true, true]);
    expect(numbers.isPending('b')).toBe(false);
    const told: boolean[][] = [];
    client.outbox.subscribe(() => told.push(pending()));
    await until('it is taken at a lower level', () => levels.length === 1);
    expect(pending()).toEqual([true, true, true]);
    await Promise.all(writes.map(({ server }) => server));
    await until('it is told', () => told.at(-1)?.includes(true) === false);
  });

  it('is pending no more, and that is told, once it shows that this server cannot carry it', async () => {
    peer.script = (message, self) =>
      message.type === 'HELLO' ? [{ ...self.welcome(), limits: { frameBytesMax: 8_192 } }] : null;
    const client = connect();
    client.connection.pause();
    const texts = client.getMap<string>('texts');
    const write = texts.set('a', 'x'.repeat(9_000));
    await write.local;
    let told = true;
    client.outbox.subscribe(() => {
      told = texts.isPending('a');
    });
    client.connection.resume();
    expect(await write.server).toMatchObject({ code: 'VALUE_TOO_LARGE' });
    await until('it is told', () => !told);
  });

  it('that the server refuses is rolled back with a typed result', async () => {
    peer.script = (message) =>
      message.type === 'OPS' ? [peer.refuse(message, 'STALE', 'too late')] : null;
    const client = connect();
    const todos = client.getMap<Todo>('todos');
    const write = todos.set('a', { text: 'milk', done: false });
    expect(await write.server).toEqual({ ok: false, code: 'STALE', text: 'too late' });
    expect(todos.has('a')).toBe(false);
    expect(client.outbox.size).toBe(0);
  });

  it('is sent again when the server is overloaded', async () => {
    let refusals = 2;
    peer.script = (message) => {
      if (message.type !== 'OPS' || refusals-- <= 0) return null;
      return [peer.refuse(message, 'OVERLOADED')];
    };
    const write = connect().getMap<number>('numbers').set('a', 1);
    expect(await write.server).toMatchObject({ ok: true });
    expect(peer.operations).toHaveLength(3);
  });

  it('counts as done only at the level that is the default of the server', async () => {
    const levels: Level[] = [2, 3];
    peer.script = (message, self) => {
      if (message.type === 'HELLO') {
        return [{ ...self.welcome(), defaultLevel: 3, highestLevel: 3 }];
      }
      return message.type === 'OPS' ? [{ ...self.ack(message), level: levels.shift() ?? 3 }] : null;
    };
    const write = connect().getMap<number>('numbers').set('a', 1);
    expect(await write.server).toMatchObject({ ok: true, level: 'replicated' });
    expect(peer.of('OPS').map(({ level }) => level)).toEqual([3, 3]);
  });

  it.each([
    ['an empty key', '', 1, 'INVALID_KEY'],
    ['NaN', 'a', Number.NaN, 'INVALID_VALUE'],
    ['a lone surrogate', 'a', '\ud800', 'INVALID_VALUE'],
    ['a function', 'a', () => 0, 'INVALID_VALUE'],
    ['a text over the limit', 'a', 'x'.repeat(262_140), 'VALUE_TOO_LARGE'],
    ['a text over the limit in UTF-8', 'a', '\u20ac'.repeat(87_380), 'VALUE_TOO_LARGE'],
  ])('of %s is refused here', async (_, key, value, code) => {
    const client = connect();
    const told: unknown[] = [];
    client.outbox.onRejected((write) => told.push(write));
    const write = client.getMap<unknown>('things').set(key, value);
    expect(await write.local).toMatchObject({ ok: false, code });
    expect(await write.server).toMatchObject({ ok: false, code });
    expect(told).toMatchObject([
      { item: { id: write.id, map: 'things', key }, rejection: { code } },
    ]);
  });

  it.each(['x'.repeat(262_139), '\u20ac'.repeat(87_379)])(
    'of as much text as may be is taken',
    async (text) => {
      const write = connect().getMap<string>('things').set('a', text);
      expect(await write.local).toEqual({ ok: true });
    },
  );

  it.each(['\ud800', `${'a'.repeat(80)}\udc00`])(
    'of a key with a lone surrogate is refused, and nothing is found there',
    async (key) => {
      const things = connect().getMap<unknown>('things');
      expect([things.get(key), things.has(key)]).toEqual([undefined, false]);
      for (const write of [things.set(key, 1), things.update(key, { a: 1 }), things.delete(key)]) {
        expect(await write.server).toMatchObject({ ok: false, code: 'INVALID_KEY' });
      }
      expect(await things.touch(key).server).toMatchObject({ ok: false, code: 'INVALID_KEY' });
    },
  );

  it('may put anything in the place of anything', async () => {
    const things = connect().getMap<unknown>('things');
    const all = [{ x: 1 }, 'text', null, { y: 2 }, [3], undefined, { z: 4 }];
    for (const value of all) {
      const write = value === undefined ? things.delete('a') : things.set('a', value);
      expect(things.get('a')).toEqual(value);
      expect(await write.server).toMatchObject({ ok: true });
    }
    expect(things.size).toBe(1);
    expect(await things.update('a', { z: undefined, w: 5 }).server).toMatchObject({ ok: true });
    expect(things.get('a')).toEqual({ w: 5 });
  });

  it('of fields of what is no object is refused at once, or has nothing to do', async () => {
    const things = connect().getMap<unknown>('things');
    things.set('a', 1);
    const update = things.update('a', {} as never);
    expect(await update.server).toMatchObject({ code: 'INVALID_VALUE' });
    const fields = { x: 1 } as never;
    expect(await things.update('a', fields).server).toMatchObject({ code: 'KIND_MISMATCH' });
    things.delete('a');
    expect(await things.update('a', fields).server).toMatchObject({ ok: true });
    expect(things.has('a')).toBe(false);
  });

  it.each([Number.POSITIVE_INFINITY, 2 ** 48])(
    'that would expire after %d ms is refused',
    async (ttlMs) => {
      const write = connect().getMap<number>('numbers').set('a', 1, { ttlMs });
      expect(await write.local).toMatchObject({ ok: false, code: 'INVALID_VALUE' });
    },
  );

  it('with __proto__ as a key and as a field does no harm', async () => {
    const things = connect().getMap<unknown>('things');
    const evil = JSON.parse('{"__proto__": {"polluted": true}, "a": 1}');
    await things.set('__proto__', evil).server;
    expect(Object.hasOwn(things.get('__proto__') as object, '__proto__')).toBe(true);
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
  });

  it('settles as closed when the client is closed before the answer', async () => {
    peer.script = (message) => (message.type === 'OPS' ? [] : null);
    const client = connect();
    const write = client.getMap<number>('numbers').set('a', 1);
    await client.close();
    expect(await write.server).toMatchObject({ ok: false, code: 'CLOSED' });
  });
});

describe('a client', () => {
  it.each([
    ['a scheme that is none of a node', { url: 'ftp://127.0.0.1/' }],
    ['no URL', { url: 'nowhere' }],
    ['an unknown level', { ack: 'twice' as AckLevel }],
  ])('with %s is not made', (_, options) => {
    expect(() => connect(options)).toThrow(expect.objectContaining({ code: 'INVALID_OPTION' }));
  });

  it('does not mind a fragment in its URL', async () => {
    const client = await live(connect({ url: `${peer.url}#cities` }));
    expect(client.connection.nodeId).toBe('peer');
  });

  it('tries the next address when a socket cannot even be made', async () => {
    class Choosy extends WebSocket {
      constructor(url: string, protocols: string[]) {
        if (url.startsWith('ws://mixed')) throw new DOMException('mixed content', 'SecurityError');
        super(url, protocols);
      }
    }
    const options = { url: 'ws://mixed', urls: [peer.url], WebSocket: Choosy };
    await live(connect(options as Partial<ClientOptions>));
  });

  it('keeps what it was given when that is changed afterwards', async () => {
    const bytes = Buffer.from([1, 2]);
    const map = connect().getMap<Uint8Array>('bytes');
    map.set('a', bytes);
    bytes[0] = 9;
    expect(map.get('a')).toEqual(Uint8Array.of(1, 2));
  });

  it('leaves out what is undefined at any depth, as JSON does', async () => {
    const map = connect().getMap<unknown>('things');
    const write = map.set('a', { address: { street: 'x', line2: undefined }, phone: undefined });
    expect(await write.local).toEqual({ ok: true });
    expect(map.get('a')).toEqual({ address: { street: 'x' } });
    expect(Object.keys((map.get('a') as { address: object }).address)).toEqual(['street']);
  });

  it('lets its connection be subscribed to by a function alone', () => {
    const client = connect();
    const { subscribe } = client.connection;
    const states: string[] = [];
    subscribe((connection) => states.push(connection.state));
    client.connection.pause();
    expect(states).toContain('paused');
  });

  it('refuses a value whose getter throws', async () => {
    const evil = {
      get a(): number {
        throw new RangeError('no');
      },
    };
    const write = connect().getMap<object>('things').set('k', evil);
    expect(await write.local).toMatchObject({ ok: false, code: 'INVALID_VALUE' });
  });
});

describe('an OR-Map that is loading', () => {
  it('does not let a remove take what is added after it', async () => {
    const client = connect();
    client.connection.pause();
    const tags = client.getORMap<string>('tags');
    expect(tags.status).toBe('loading');
    tags.add('k', 'x');
    const removed = tags.remove('k', 'x');
    tags.add('k', 'x');
    await removed.local;
    expect(tags.get('k')).toEqual(['x']);
  });
});

describe('the values of an OR-Map', () => {
  it('are there once each, however often they were added', async () => {
    const values = connect().getORMap<unknown>('values');
    await values.loaded;
    const added = ['1', 1, { a: 1 }, '1', [1], { a: 1 }, null, 1, [1], null, '162,97,97,1'];
    for (const value of added) values.add('k', value);
    expect(values.get('k')).toEqual(['1', 1, { a: 1 }, [1], null, '162,97,97,1']);
    values.remove('k', { a: 1 });
    expect(values.get('k')).toEqual(['1', 1, [1], null, '162,97,97,1']);
  });
});

describe('a removal from a set', () => {
  it('that finds nothing because of an earlier one fails with that', async () => {
    const client = connect();
    client.connection.pause();
    const tags = client.getORMap<string>('tags');
    await tags.loaded;
    tags.add('k', 'x');
    expect(await tags.remove('k', 'y').server).toMatchObject({ ok: true });
    tags.remove('k', 'x');
    const again = tags.remove('k', 'x');
    await client.close();
    expect(await again.server).toMatchObject({ ok: false, code: 'CLOSED' });
  });

  it('also takes what only an earlier one hides', async () => {
    const tags = (await live(connect())).getORMap<string>('tags');
    await tags.synced;
    await tags.add('k', 'x').server;
    const removed: number[] = [];
    peer.script = (message, self) => {
      if (message.type !== 'OPS') return null;
      for (const { cell } of message.block.entries) {
        if (cell.kind === 'or' && !isVisible(cell, 0)) removed.push(cell.tags.length);
      }
      return removed.length === 1 ? [] : [self.ack(message)];
    };
    tags.remove('k', 'x');
    await until('the first is on its way', () => removed.length === 1);
    tags.add('k', 'x');
    await tags.remove('k', 'x').server;
    expect(removed).toEqual([1, 2]);
  });
});

describe('what the server sends', () => {
  it('is taken though the server has set its limits lower since', async () => {
    peer.script = (message, self) =>
      message.type === 'HELLO'
        ? [{ ...self.welcome(), limits: { keyBytesMax: 4, depthMax: 1 } }]
        : null;
    const client = await live(connect());
    const map = client.getMap<unknown>('old');
    await map.synced;
    const cell = valueCell({ ms: 1, counter: 0, writer: 'w' }, [[['deep']]], FOREVER);
    peer.change(1, { map: 'old', key: 'a longer key', cell });
    await until('it is there', () => map.has('a longer key'));
    expect(client.connection.error).toBeUndefined();
    expect(await map.set('a longer key', 1).server).toMatchObject({ code: 'INVALID_KEY' });
  });
});

describe('listeners', () => {
  it('are called once for what one turn does, and not after they left', async () => {
    const map = (await live(connect())).getMap<number>('numbers');
    await map.loaded;
    const batches: string[][] = [];
    const leave = map.subscribe(({ changes }) => {
      if (changes.length > 0) batches.push(changes.map(({ key, value }) => `${key}=${value}`));
    });
    map.set('a', 1);
    map.set('b', 2);
    map.set('a', 3);
    await map.delete('b').server;
    expect(batches).toEqual([['a=3', 'b=undefined']]);
    leave();
    await map.set('c', 4).server;
    expect(batches).toHaveLength(1);
  });

  it('are each called for each time that they subscribed, and not once another one let them go', async () => {
    const map = connect().getMap<number>('numbers');
    await map.loaded;
    const told: string[] = [];
    const listener = (): unknown => told.push('twice');
    const leave = map.subscribe(listener);
    map.subscribe(listener);
    leave();
    map.subscribe(() => gone());
    const gone = map.subscribe(() => told.push('gone'));
    await map.set('a', 1).local;
    expect(told).toEqual(['twice']);
  });

  it('are told of a write of this client once, not again when it is confirmed', async () => {
    const client = await live(connect());
    const map = client.getMap<Todo>('todos');
    await map.synced;
    const told: string[] = [];
    map.subscribe(({ changes }) => told.push(...changes.map(({ key }) => key)));
    peer.script = (message, self) => {
      const [entry] = message.type === 'OPS' ? message.block.entries : [];
      if (message.type !== 'OPS' || entry === undefined) return null;
      self.change(1, entry);
      return [self.ack(message)];
    };
    await map.set('a', { text: 'milk', done: false }).server;
    const before = map.get('a');
    await map.update('a', { done: true }).server;
    await until('the outbox is empty', () => client.outbox.size === 0);
    await map.set('end', { text: '', done: true }).server;
    expect(told).toEqual(['a', 'a', 'end']);
    expect(before).toEqual({ text: 'milk', done: false });
  });
});

it('lists entries that are confirmed while the loop over them waits', async () => {
  const map = (await live(connect())).getMap<number>('m');
  await map.synced;
  for (const key of ['a', 'b', 'c']) map.set(key, 1);
  for (const [key] of map.entries()) await map.delete(key).server;
  expect(map.size).toBe(0);
});
