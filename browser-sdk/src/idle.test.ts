import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { Peer, type Script } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import type { ClientOptions, RejectedWrite } from './api.ts';
import { lifeOf } from './cell.ts';
import { TopGunClient } from './client.ts';

const HOUR = 3_600_000;

let peer: Peer;
const clients: TopGunClient[] = [];

beforeEach(async () => {
  peer = await Peer.start();
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await peer.stop();
});

function connect(options: Partial<ClientOptions> = {}): TopGunClient {
  const client = new TopGunClient({ url: peer.url, WebSocket, storage: 'memory', ...options });
  clients.push(client);
  return client;
}

/** A client that is offline, with a clock under the test's hand. */
function offline(): { client: TopGunClient; turnTo: (ms: number) => void } {
  const start = Date.now();
  let atMs = 0;
  const client = connect({ now: () => start + atMs });
  client.connection.pause();
  const turnTo = (ms: number): void => {
    atMs = ms;
  };
  return { client, turnTo };
}

describe('an entry with an idle time', () => {
  it('goes when nobody has touched it, and the listeners are told', async () => {
    const map = connect().getMap<number>('sessions');
    const gone: string[] = [];
    map.subscribe(({ changes }) => {
      for (const { key, value } of changes) if (value === undefined) gone.push(key);
    });
    await map.set('a', 1, { maxIdleMs: 2_000 }).server;
    await until('it is over', () => map.size === 0);
    expect([map.has('a'), gone]).toEqual([false, ['a']]);
  });

  it('is touched by reading it, once a quarter of that time has passed', () => {
    const { client, turnTo } = offline();
    const map = client.getMap<number>('sessions');
    map.set('a', 1, { maxIdleMs: 1_000 });
    turnTo(240);
    map.get('a');
    expect(client.outbox.size).toBe(1);
    turnTo(250);
    expect([map.get('a'), map.get('a')]).toEqual([1, 1]);
    expect(client.outbox.size).toBe(2);
    turnTo(600);
    map.get('a');
    // Of what waits the last one counts.
    expect(client.outbox.size).toBe(2);
    turnTo(1_590);
    expect(map.has('a')).toBe(true);
    turnTo(1_610);
    expect(map.get('a')).toBeUndefined();
  });

  it('is touched by reading it once only, if the reader has no right to write', async () => {
    let atMs = Date.now();
    const client = connect({ now: () => atMs });
    const map = client.getMap<number>('sessions');
    await map.set('a', 1, { maxIdleMs: 40_000 }).server;
    peer.script = (it) => (it.type === 'OPS' ? [peer.refuse(it, 'FORBIDDEN')] : null);
    atMs += 12_000;
    expect(map.get('a')).toBe(1);
    await until('the touch is refused', () => peer.operations.length === 2);
    await client.getMap('another').synced;
    peer.script = () => null;
    expect(map.get('a')).toBe(1);
    await map.set('b', 2).server;
    expect(peer.operations.map(({ key }) => key)).toEqual(['a', 'a', 'b']);
  });

  it('is still touched when another write of it was forbidden', async () => {
    let atMs = Date.now();
    const map = connect({ now: () => atMs }).getMap<number>('sessions');
    await map.set('a', 1, { maxIdleMs: 40_000 }).server;
    peer.script = (it) => (it.type === 'OPS' ? [peer.refuse(it, 'FORBIDDEN')] : null);
    await map.set('a', 2).server;
    atMs += 12_000;
    expect(map.get('a')).toBe(1);
    await until('it is touched', () => peer.operations.length === 3);
  });

  it('is not touched by listing or asking for it, nor are listeners told of a touch', async () => {
    const { client, turnTo } = offline();
    const map = client.getMap<object>('sessions');
    await map.set('a', { by: 'ada' }, { maxIdleMs: 1_000 }).local;
    const before = map.get('a');
    const told: string[] = [];
    map.subscribe(({ changes }) => told.push(...changes.map(({ key }) => key)));
    turnTo(900);
    expect([map.has('a'), [...map.entries()].length, client.outbox.size]).toEqual([true, 1, 1]);
    await map.touch('a').local;
    await map.set('end', {}).local;
    turnTo(1_500);
    expect(map.get('a')).toBe(before);
    expect(told).toEqual(['end']);
  });

  it('keeps its idle time, and what it holds, when its stamp is corrected', async () => {
    let atMs = HOUR;
    const client = connect({ now: () => Date.now() + atMs });
    client.connection.pause();
    const map = client.getMap<object>('sessions');
    map.set('a', { by: 'ada' }, { maxIdleMs: 60_000 });
    atMs += 5_000;
    map.touch('a');
    client.connection.resume();
    await until('both are sent', () => client.outbox.size === 0);
    const [set, touch] = peer.operations.map(({ cell }) => cell);
    if (set?.kind !== 'fields' || touch?.kind !== 'fields') throw new Error('no fields');
    expect(touch.base?.stamp).toEqual(set.base?.stamp);
    for (const cell of [set, touch]) {
      expect(lifeOf(cell)).toMatchObject({ expiresMs: 0, idleMs: 60_000 });
      expect(lifeOf(cell).touchedMs).toBeLessThan(Date.now() + 1_000);
    }
    expect(map.get('a')).toEqual({ by: 'ada' });
  });

  it('keeps what it holds when it is touched before its write is refused as from the future', async () => {
    let atMs = 0;
    const client = connect({ now: () => Date.now() + atMs });
    const map = client.getMap<object>('sessions');
    await map.synced;
    atMs = HOUR;
    // Nor does it learn the time before it is refused.
    peer.script = ({ type }) => (type === 'OPS' || type === 'PING' ? [] : null);
    map.set('a', { by: 'ada' }, { maxIdleMs: 60_000 });
    await until('it is on its way', () => peer.operations.length === 1);
    map.touch('a');
    await until('the touch is, too', () => peer.operations.length === 2);
    peer.script = () => null;
    for (const ops of peer.of('OPS')) peer.send(peer.refuse(ops, 'FUTURE_STAMP'));
    await until('both are taken', () => client.outbox.size === 0);
    const [set, touch] = peer.operations.slice(-2).map(({ cell }) => cell);
    if (set?.kind !== 'fields' || touch?.kind !== 'fields') throw new Error('no fields');
    expect(touch.base?.stamp).toEqual(set.base?.stamp);
    expect(map.get('a')).toEqual({ by: 'ada' });
  });

  it('can expire besides', async () => {
    const { client, turnTo } = offline();
    const map = client.getMap<number>('sessions');
    await map.loaded;
    map.set('a', 1, { maxIdleMs: 1_000, ttlMs: 1_500 });
    turnTo(900);
    map.touch('a');
    turnTo(1_499);
    expect(map.has('a')).toBe(true);
    turnTo(1_500);
    expect(map.has('a')).toBe(false);
  });

  it('is not pending because somebody reads it', async () => {
    let atMs = 0;
    const client = connect({ now: () => Date.now() + atMs });
    const map = client.getMap<number>('sessions');
    await map.set('a', 1, { maxIdleMs: 60_000 }).server;
    client.connection.pause();
    atMs = 30_000;
    expect([map.peek('a'), client.outbox.size]).toEqual([1, 0]);
    map.get('a');
    expect([client.outbox.size, map.isPending('a')]).toEqual([1, false]);
    atMs = 31_000;
    map.touch('a');
    expect(map.isPending('a')).toBe(true);
  });

  it('is not touched by who reads it in a map that was released', async () => {
    let atMs = 0;
    const client = connect({ now: () => Date.now() + atMs });
    const map = client.getMap<number>('sessions');
    await map.set('a', 1, { maxIdleMs: 60_000 }).server;
    await client.release('sessions');
    atMs = 30_000;
    expect([map.get('a'), client.outbox.size]).toEqual([1, 0]);
    await client.getMap('sessions').loaded;
    expect([map.get('a'), client.outbox.size]).toEqual([1, 0]);
  });

  it('is sent though it was touched before', async () => {
    const { client, turnTo } = offline();
    const map = client.getMap<string>('present');
    map.set('me', 'here', { maxIdleMs: 60_000 });
    turnTo(5_000);
    await map.touch('me').local;
    expect(client.outbox.size).toBe(2);
  });

  /** Takes the first write; the entry of the one behind it is gone. */
  const refuseTheSecond: Script = (message) =>
    message.type === 'OPS'
      ? [peer.ack({ ...message, runs: [1, 1] }), peer.refuse({ ...message, runs: [2, 1] }, 'STALE')]
      : null;

  it('may be gone when a reader’s touch arrives, and nobody is told', async () => {
    const { client, turnTo } = offline();
    const map = client.getMap<number>('sessions');
    const refused: RejectedWrite[] = [];
    client.outbox.onRejected((write) => refused.push(write));
    map.set('a', 1, { maxIdleMs: 1_000 });
    turnTo(500);
    map.get('a');
    peer.script = refuseTheSecond;
    client.connection.resume();
    await until('the outbox is empty', () => client.outbox.size === 0);
    expect(refused).toEqual([]);
  });

  it.each([1, { a: 1 }])(
    'may be gone when it is touched, which wrote nothing: %j',
    async (value) => {
      const { client, turnTo } = offline();
      const map = client.getMap<unknown>('sessions');
      const refused: RejectedWrite[] = [];
      client.outbox.onRejected((write) => refused.push(write));
      map.set('a', value, { maxIdleMs: 1_000 });
      turnTo(500);
      const { id } = map.touch('a');
      peer.script = refuseTheSecond;
      client.connection.resume();
      await until('the outbox is empty', () => client.outbox.size === 0);
      expect(refused.map((it) => [it.item.id, it.value])).toEqual([[id, undefined]]);
    },
  );

  it.each([0, -1, Number.NaN, 2 ** 48, '5', true])('cannot idle for %s ms', async (value) => {
    const maxIdleMs = value as number;
    const write = connect().getMap<number>('sessions').set('a', 1, { maxIdleMs });
    expect(await write.local).toMatchObject({ ok: false, code: 'INVALID_VALUE' });
  });

  it('comes back when it is touched after all, as by a machine that has slept', async () => {
    const { client, turnTo } = offline();
    const map = client.getMap<string>('present');
    await map.loaded;
    map.set('me', 'here', { maxIdleMs: 1_000 });
    turnTo(5_000);
    expect(map.get('me')).toBeUndefined();
    map.touch('me');
    expect(map.get('me')).toBe('here');
    map.set('me', 'here', { maxIdleMs: 1_000, ttlMs: 2_000 });
    turnTo(9_000);
    map.touch('me');
    expect(map.get('me')).toBeUndefined();
  });

  it('is there to be touched, or there is nothing to do', async () => {
    const { client } = offline();
    expect(await client.getMap('sessions').touch('nobody').server).toMatchObject({ ok: true });
    expect(client.outbox.size).toBe(0);
  });
});
