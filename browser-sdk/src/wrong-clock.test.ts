import { describe, expect, it } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import { lifeOf, restamp } from './cell.ts';
import type { CounterCell } from './counter-cell.ts';
import { FOREVER } from './life.ts';
import { MemoryStore } from './memory-store.ts';
import { valueCell } from './value-cell.ts';

const HOUR = 3_600_000;

describe('a clock that is wrong', () => {
  it('is corrected before what was written offline is sent', async () => {
    const client = connect({ now: () => Date.now() + HOUR });
    client.connection.pause();
    const tags = client.getORMap<string>('tags');
    tags.add('a', 'x');
    tags.add('a', 'y');
    tags.remove('a', 'x');
    const write = client.getMap<number>('numbers').set('n', 1);
    client.connection.resume();
    const result = await write.server;
    expect(result.ok && result.stamp.ms).toBeLessThan(Date.now() + 5_000);
    await until('the outbox is empty', () => client.outbox.size === 0);
    expect(client.connection.clockOffsetMs).toBeLessThan(-HOUR + 5_000);
    expect(tags.get('a')).toEqual(['y']);
    for (const { cell } of peer.operations) {
      if (cell.kind !== 'or') continue;
      for (const tag of cell.tags) expect(tag.stamp.ms).toBeLessThan(Date.now() + 5_000);
    }
  });

  it('does not lengthen what was given a time to live', async () => {
    const client = connect({ now: () => Date.now() + HOUR });
    client.connection.pause();
    const write = client.getMap<number>('numbers').set('n', 1, { ttlMs: 5_000 });
    client.connection.resume();
    const result = await write.server;
    const cell = peer.operations[0]?.cell;
    expect(result.ok && cell?.kind === 'value' && cell.life.expiresMs - result.stamp.ms).toBe(
      5_000,
    );
  });

  it('leaves the next page no write that a later one has covered', async () => {
    const storage = new MemoryStore();
    const client = connect({ storage, now: () => Date.now() + HOUR });
    client.connection.pause();
    const numbers = client.getMap<number>('numbers');
    numbers.set('n', 1);
    const write = numbers.set('n', 2);
    await write.local;
    client.connection.resume();
    await write.server;
    const [writer] = await storage.writers();
    expect(await storage.readOps(writer as string)).toHaveLength(1);
  });

  it('is corrected when the server says so', async () => {
    const client = connect({ now: () => Date.now() + HOUR });
    peer.serverMs = () => Date.now() + HOUR;
    await live(client);
    peer.serverMs = Date.now;
    peer.script = (message, self) => {
      const entry = message.type === 'OPS' ? message.block.entries[0] : undefined;
      if (message.type !== 'OPS' || entry?.cell.kind !== 'value') return null;
      if (entry.cell.ms < Date.now() + 60_000) return [self.ack(message)];
      return [self.refuse(message, 'FUTURE_STAMP')];
    };
    const result = await client.getMap<number>('numbers').set('n', 1).server;
    expect(result.ok && result.stamp.ms).toBeLessThan(Date.now() + 5_000);
    expect(peer.operations).toHaveLength(2);
  });
});

describe('an entry with a time to live', () => {
  const kept = async (ttlMs: number): Promise<MemoryStore> => {
    const storage = new MemoryStore();
    const before = connect({ storage });
    await before.getMap<number>('numbers').set('a', 1, { ttlMs }).server;
    await before.close();
    return storage;
  };

  it('is there again once a clock that was ahead is corrected, and goes in its time', async () => {
    const client = connect({ storage: await kept(2_000), now: () => Date.now() + HOUR });
    client.connection.pause();
    const map = client.getMap<number>('numbers');
    const told: unknown[] = [];
    map.subscribe(({ changes }) => told.push(...changes.map(({ value }) => value)));
    await map.loaded;
    expect([map.size, map.get('a')]).toEqual([0, undefined]);
    client.connection.resume();
    await until('it is there again', () => map.size === 1);
    await until('it is over', () => map.size === 0);
    expect(told).toEqual([1, undefined]);
  });

  it('is there again when the server has set back its own clock', async () => {
    const storage = await kept(60_000);
    peer.serverMs = () => Date.now() + HOUR;
    const client = connect({ storage });
    const map = client.getMap<number>('numbers');
    await live(client);
    await until('it is over', () => map.status !== 'loading' && map.size === 0);
    peer.send({ type: 'PONG', id: 0, clockMs: Date.now() }); // no ping was sent yet
    await until('it is there again', () => map.size === 1);
  });

  it('has all of it, though a clock that was behind stamped it before the first contact', async () => {
    const client = connect({ now: () => Date.now() - HOUR });
    client.connection.pause();
    const map = client.getMap<number>('numbers');
    map.set('a', 1, { ttlMs: 60_000 });
    map.set('b', 1, { maxIdleMs: 60_000 });
    client.connection.resume();
    await until('both are sent', () => peer.operations.length === 2);
    for (const { cell } of peer.operations) {
      const { expiresMs, touchedMs } = lifeOf(cell);
      expect((expiresMs || touchedMs + 60_000) - Date.now()).toBeGreaterThan(50_000);
    }
    expect(map.size).toBe(2);
  });
});

it.each([
  ['under its name, which another tab may have sent', HOUR / 2, HOUR / 2],
  ['under a new name, if it was far behind', 2 * HOUR, 0],
])('counts once what a clock that was behind stamped, %s', async (_, lagMs, ageMs) => {
  const client = connect({ now: () => Date.now() - lagMs });
  client.connection.pause();
  const likes = client.getCounters('likes');
  likes.add('a', 2);
  likes.add('a', 3);
  client.connection.resume();
  await likes.add('a', 4).server;
  const shares = peer.operations.flatMap(({ cell }) =>
    cell.kind === 'counter' ? cell.shares : [],
  );
  const [ms = 0, ...others] = new Set(shares.map(({ stamp }) => stamp.ms));
  expect([likes.get('a'), others]).toEqual([9, []]);
  expect(Math.abs(Date.now() - ms - ageMs)).toBeLessThan(60_000);
  expect(Math.max(...shares.map(({ plus }) => plus))).toBe(9);
});

describe('a page whose clock is behind that of the page before', () => {
  const now = (): number => Date.now() - HOUR;

  it('wins with what it writes at once', async () => {
    const storage = new MemoryStore();
    const before = connect({ storage });
    const [visits, tags] = [before.getMap<number>('visits'), before.getORMap<string>('tags')];
    visits.set('last', 1);
    visits.set('gone', 1);
    tags.add('a', 'kept');
    await tags.add('a', 'gone').server;
    await before.close();

    const client = connect({ storage, now });
    client.connection.pause();
    const map = client.getMap<number>('visits');
    const set = client.getORMap<string>('tags');
    map.set('last', 2);
    map.delete('gone');
    set.remove('a', 'gone');
    set.remove('a', 'kept');
    set.add('a', 'kept');
    await Promise.all([map.loaded, set.loaded]);
    await until('all is written', () => client.outbox.size === 5);
    expect([map.get('last'), map.get('gone'), set.get('a')]).toEqual([2, undefined, ['kept']]);
  });

  it('outdoes with an early write a page between them, which has stored only its writes', async () => {
    const storage = new MemoryStore();
    const checkpoint = { slices: [], settled: [], clockMs: Date.now() + HOUR };
    await storage.commit(checkpoint);
    const between = connect({ storage });
    between.connection.pause();
    await between.getMap('visits').loaded;
    for (const visit of [1, 2]) await between.getMap('visits').set('last', visit).local;
    await between.close();
    await storage.commit({ ...checkpoint, isRewound: true }); // as if it had been killed instead

    const client = connect({ storage });
    client.connection.pause();
    const map = client.getMap('visits');
    map.set('last', 3);
    await map.loaded;
    expect(map.get('last')).toBe(3);
  });

  it('is made up for once, though the server greets before the store is open', async () => {
    const storage = new MemoryStore();
    await storage.commit({ slices: [], settled: [], clockMs: Date.now() - 1_000 });
    const open = storage.open.bind(storage);
    storage.open = async () => {
      await until('the server has told its time', () => (client.connection.clockOffsetMs ?? 0) > 0);
      return await open();
    };
    const client = connect({ storage, now: () => Date.now() - 45_000 });
    const result = await client.getMap<number>('visits').set('last', 1).server;
    expect(result.ok && Math.abs(result.stamp.ms - Date.now())).toBeLessThan(20_000);
  });
});

describe('a page whose store opens late, as one that is prerendered', () => {
  /** Writes at these times, the last as the store opens; gives the stamps. All times are from its start. */
  async function stamps(writesMs: number[], storedMs: number): Promise<number[]> {
    const startMs = Date.now();
    const storage = new MemoryStore();
    await storage.commit({ slices: [], settled: [], clockMs: startMs + storedMs });
    let passedMs = 0;
    const client = connect({ storage, now: () => startMs + passedMs });
    client.connection.pause();
    const writes = writesMs.map((ms) => {
      passedMs = ms;
      return client.getMap<number>('visits').set(`at ${ms}`, 1);
    });
    await Promise.all(writes.map(({ local }) => local));
    peer.serverMs = () => startMs + passedMs;
    client.connection.resume();
    const results = await Promise.all(writes.map(({ server }) => server));
    return results.map((result) => (result.ok ? result.stamp.ms - startMs : Number.NaN));
  }

  it('does not take what other tabs have stored meanwhile for a clock that is behind', async () => {
    expect(await stamps([0, 25_000], 24_000)).toEqual([0, 25_000]);
  });

  it('moves its first write just behind what is stored, however long ago it began', async () => {
    expect(await stamps([25_000], 25_100)).toEqual([25_102]);
  });

  it.each([
    ['by less than the opening takes', 300],
    ['by more', 5_000],
  ])('outdoes the page before, though the clock was set back %s', async (_, backMs) => {
    expect(await stamps([0, 2_000], backMs)).toEqual([backMs + 2, backMs + 2_002]);
  });
});

it('does not begin each page in the future for a clock that was ahead once', async () => {
  const storage = new MemoryStore();
  await storage.commit({ slices: [], settled: [], clockMs: Date.now() + HOUR });
  const client = connect({ storage });
  await client.getMap<number>('visits').set('last', 1).server;
  await client.close();
  expect(await storage.open()).toBeLessThan(Date.now() + 60_000);
});

it('then keeps the time as it is, though the page has seen old entries only', async () => {
  const storage = new MemoryStore();
  await storage.commit({ slices: [], settled: [], clockMs: Date.now() + HOUR });
  const client = connect({ storage });
  const map = client.getMap('old');
  await map.synced;
  const cell = valueCell({ ms: 3, counter: 0, writer: 'w' }, 1, FOREVER);
  peer.change(7, { map: 'old', key: 'k', cell });
  await until('it is there', () => map.size === 1);
  await client.close();
  expect(Math.abs((await storage.open()) - Date.now())).toBeLessThan(60_000);
});

it('updates what it shows, though it has seen a stamp from behind the end of its life', async () => {
  const map = connect().getMap<{ n: number }>('numbers');
  await map.synced;
  const stamp = { ms: Date.now() + 50_000, counter: 0, writer: 'ahead' };
  const cell = valueCell(stamp, { n: 1 }, { ...FOREVER, expiresMs: Date.now() + 40_000 });
  peer.change(7, { map: 'numbers', key: 'k', cell });
  await until('it is there', () => map.size === 1);
  await map.update('k', { n: 2 }).server;
  expect(map.get('k')).toEqual({ n: 2 });
});

it('keeps the end of a life that an update has taken over under a stamp from behind it', () => {
  const stamp = { ms: 2 * HOUR, counter: 0, writer: 'w' };
  const updated = valueCell(stamp, { n: 2 }, { ...FOREVER, expiresMs: HOUR + 600_000 });
  const corrected = restamp(
    updated,
    () => ({ ...stamp, ms: HOUR }),
    (ms) => ms,
  );
  expect(lifeOf(corrected).expiresMs).toBe(HOUR + 600_000);
});

it('adds nothing to a share that it has taken over and stamped anew', async () => {
  const storage = new MemoryStore();
  const before = connect({ storage, now: () => Date.now() + HOUR });
  before.connection.pause();
  await before.getCounters('visits').add('home').local;
  await before.close();
  peer.script = (message) =>
    message.type === 'OPS' && peer.operations.length === 1
      ? [peer.refuse(message, 'FUTURE_STAMP')]
      : null;
  const visits = connect({ storage }).getCounters('visits');
  await until('it is sent again', () => peer.operations.length === 2);
  await visits.add('home', 10).server;
  const shares = peer.operations.flatMap(({ cell }) => (cell as CounterCell).shares);
  expect(shares.map(({ plus }) => plus)).toEqual([1, 1, 10]);
});
