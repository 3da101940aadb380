import { createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { Peer } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import type { ClientOptions } from './api.ts';
import { TopGunClient } from './client.ts';

/* Of a client whose node dies, with peers that listen on real sockets. */

let here: Peer;
let there: Peer;
const clients: TopGunClient[] = [];

beforeEach(async () => {
  [here, there] = await Promise.all([Peer.start('here'), Peer.start('there')]);
});

afterEach(async () => {
  vi.unstubAllGlobals();
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all([here.stop(), there.stop()]);
});

function connect(options: Partial<ClientOptions> = {}): TopGunClient {
  const client = new TopGunClient({ url: here.url, WebSocket, storage: 'memory', ...options });
  clients.push(client);
  return client;
}

async function liveAt(client: TopGunClient, peer: Peer, withinMs?: number): Promise<void> {
  const { connection } = client;
  const isThere = (): boolean => connection.state === 'live' && connection.nodeId === peer.name;
  await until(`the client is live ${peer.name}`, isThere, withinMs);
}

/** Resolves once the client has read what it was sent. */
async function told(peer: Peer, urls: readonly string[]): Promise<void> {
  const pongs = peer.of('PONG').length;
  peer.send({ type: 'NODES', urls }, { type: 'PING', id: 1 });
  await until('the client has read it', () => peer.of('PONG').length > pongs);
}

const httpUrl = (peer: Peer): string => new URL(peer.url.replace('ws', 'http')).origin;

describe('a client whose node dies', () => {
  it('is live on another one that it was told of within a second, with all its writes', async () => {
    const client = connect();
    const numbers = client.getMap<number>('numbers');
    await liveAt(client, here);
    await told(here, [httpUrl(here), httpUrl(there)]);
    here.script = (message) => (message.type === 'OPS' ? [] : null);
    const write = numbers.set('a', 1);
    await until('it is in flight', () => here.operations.length === 1);
    await here.stop();
    await liveAt(client, there, 1_000);
    expect(await write.server).toMatchObject({ ok: true });
    expect(there.operations.map(({ key }) => key)).toEqual(['a']);
  });

  it('gets past others that are dead as well', async () => {
    const dead = await Promise.all([Peer.start('dead'), Peer.start('dead')]);
    await Promise.all(dead.map((peer) => peer.stop()));
    const client = connect({ urls: [...dead.map((peer) => peer.url), there.url] });
    await liveAt(client, here);
    await here.stop();
    await liveAt(client, there, 1_000);
  });

  it('gets past them though a socket that is refused does not close, as that of Node 22', async () => {
    class NeverClosing extends WebSocket {
      override emit(event: string, ...details: unknown[]): boolean {
        return event !== 'close' && super.emit(event, ...details);
      }
    }
    await here.stop();
    const socket = NeverClosing as NonNullable<ClientOptions['WebSocket']>;
    await liveAt(connect({ urls: [here.url, there.url], WebSocket: socket }), there, 2_500);
  });

  it('goes back when the other one dies', async () => {
    const client = connect({ urls: [there.url] });
    await liveAt(client, here);
    here.drop();
    await liveAt(client, there, 1_000);
    await there.stop();
    await liveAt(client, here, 1_000);
  });

  it('does not wait long for one that takes the connection and says nothing', async () => {
    const mute = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => mute.once('listening', resolve));
    const address = mute.address();
    if (typeof address !== 'object' || address === null) throw new Error('no port');
    const client = connect({ urls: [`ws://127.0.0.1:${address.port}`, there.url] });
    await liveAt(client, here);
    await here.stop();
    await liveAt(client, there, 5_000);
    mute.close();
  });

  it('leaves one that goes silent while it owes an answer', async () => {
    const client = connect({ urls: [there.url] });
    const numbers = client.getMap<number>('numbers');
    await numbers.synced;
    here.script = (message) => (message.type === 'OPS' || message.type === 'PING' ? [] : null);
    const write = numbers.set('a', 1);
    expect(await write.server).toMatchObject({ ok: true });
    expect([client.connection.nodeId, here.of('PING').length]).toEqual(['there', 1]);
    expect(there.operations.map(({ key }) => key)).toEqual(['a']);
  });

  it('stays at one that owes an answer and is there', async () => {
    const client = connect({ urls: [there.url] });
    await liveAt(client, here);
    here.script = (message) => (message.type === 'OPS' ? [] : null);
    client.getMap<number>('numbers').set('a', 1);
    await until('it was asked whether it is there', () => here.of('PING').length === 1);
    const [ops] = here.of('OPS');
    if (ops !== undefined) here.send(here.ack(ops));
    await until('it has it', () => client.outbox.size === 0);
    expect(there.received).toEqual([]);
  });

  it('asks for no more once those that it was told of are told to be gone', async () => {
    const client = connect();
    await liveAt(client, here);
    await told(here, [httpUrl(there)]);
    await told(here, []);
    here.drop();
    await until('it has come back', () => here.of('HELLO').length === 2);
    expect(there.received).toEqual([]);
  });
});

/** What is sent on loopback is there at the event loop's next turn, however late that is; a greeting takes a few. */
const TURNS = 20;

/** Lets time pass by a clock that is not real, and what is on the sockets arrive. */
async function pass(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
  for (let turn = 0; turn < TURNS; turn++) await new Promise(setImmediate);
}

describe('a client of several nodes', () => {
  afterEach(() => vi.useRealTimers());

  it('greets the same one anew that asks for it, but once only', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    const client = connect({ urls: [there.url] });
    await liveAt(client, here);
    await pass(10_000);
    here.close(1001, 'the token has expired');
    await until('it has come back', () => here.of('HELLO').length === 2);
    await liveAt(client, here);
    expect(there.received).toEqual([]);
    here.close(1001, 'the token has expired');
    await liveAt(client, there);
  });

  it('stays with the last one when that has given up the other, which may be silent', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    const client = connect({ urls: [there.url] });
    await liveAt(client, here);
    here.drop();
    await liveAt(client, there);
    await pass(7_000);
    there.close(1001, 'writes reach PERSISTED now, not REPLICATED');
    await until('it has come back', () => there.of('HELLO').length === 2);
    expect(here.of('HELLO')).toHaveLength(1);
  });

  it('gives each more time to answer once none has', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    await there.stop();
    here.script = (message, self) => {
      if (message.type !== 'HELLO') return null;
      const hellos = self.of('HELLO').length;
      setTimeout(() => hellos === self.of('HELLO').length && self.send(self.welcome()), 4_000);
      return [];
    };
    const { connection } = connect({ urls: [there.url] });
    for (let step = 0; step < 200 && connection.state !== 'live'; step++) await pass(100);
    expect(connection.state).toBe('live');
  });
});

describe('a client that a node refuses', () => {
  const refuse = (peer: Peer): void => {
    peer.script = (message, self) => {
      if (message.type !== 'HELLO') return null;
      self.close(4401, 'a wrong token');
      return [];
    };
  };

  it('is live on another one, which may have been started with another token', async () => {
    refuse(here);
    await liveAt(connect({ urls: [here.url, there.url] }), there, 1_000);
  });

  it('gives up once all have refused it, and asks all again when it is to go on', async () => {
    refuse(here);
    refuse(there);
    const { connection } = connect({ urls: [here.url, there.url] });
    await until('it has failed', () => connection.state === 'failed');
    expect([here, there].map((peer) => peer.of('HELLO').length)).toEqual([1, 1]);
    here.script = () => null;
    connection.resume();
    await until('it is live', () => connection.state === 'live');
  });

  it('gives up at the second refusal of the same one, though another one may be back some time', async () => {
    refuse(here);
    await there.stop();
    const { connection } = connect({ urls: [here.url, there.url] });
    await until('it has failed', () => connection.state === 'failed');
    expect(here.of('HELLO')).toHaveLength(2);
  });
});

describe('a client on a slow uplink', () => {
  /** Sends 10 kB a second, as a phone with one bar. */
  class Slow extends WebSocket {
    #queued = 0;

    constructor(url: string, protocols: string[]) {
      super(url, protocols);
      Object.defineProperty(this, 'bufferedAmount', { get: () => this.#queued });
    }

    override send(data: Uint8Array): void {
      this.#queued += data.length;
      const pass = (): void => {
        if (this.#queued > 0) this.#queued = Math.max(0, this.#queued - 1_000);
      };
      for (let ms = 100; ms <= this.#queued / 10; ms += 100) setTimeout(pass, ms);
      setTimeout(() => super.send(data), this.#queued / 10);
    }
  }

  it('is not taken for dead while it sends a large entry', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    const client = connect({ WebSocket: Slow as NonNullable<ClientOptions['WebSocket']> });
    await liveAt(client, here);
    const write = client.getMap<string>('texts').set('a', 'x'.repeat(250_000));
    for (let second = 0; second < 60; second++) {
      if (second === 8) client.getMap<string>('texts').set('b', 'x'.repeat(250_000));
      await pass(1_000);
    }
    expect(await write.server).toMatchObject({ ok: true });
    expect(here.of('HELLO')).toHaveLength(1);
    vi.useRealTimers();
  });
});

it('a client whose machine was asleep asks at once whether its node is still there', async () => {
  const page = new EventTarget();
  vi.stubGlobal('window', page);
  let sleptMs = 0;
  await liveAt(connect({ now: () => Date.now() + sleptMs }), here);
  sleptMs = 60_000;
  page.dispatchEvent(new Event('online'));
  await until('it has asked', () => here.of('PING').length === 1, 1_000);
});

describe('a client on a slow downlink', () => {
  it('waits longer each time that an answer did not come, as it may be behind a large entry', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    const numbers = connect().getMap<number>('numbers');
    await numbers.synced;
    here.script = (message) => (message.type === 'OPS' || message.type === 'PING' ? [] : null);
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    numbers.set('a', 1);
    const hellosAfter = async (seconds: number): Promise<number> => {
      for (let i = 0; i < seconds; i++) await pass(1_000);
      return here.of('HELLO').length;
    };
    expect([await hellosAfter(16), await hellosAfter(25), await hellosAfter(15)]).toEqual([
      2, 2, 3,
    ]);
    expect(warn.mock.calls).toEqual([[expect.stringMatching('greeted twice, then no answer')]]);
    warn.mockRestore();
    vi.useRealTimers();
  });

  it.each([
    ['for a large frame that was announced, and shows meanwhile that it is there', [], 1, 4],
    ['no longer once that frame has come', [{ type: 'NODES', urls: [] }], 2, 1],
  ] as const)('waits %s', async (_, behind, hellos, pongs) => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    await liveAt(connect(), here);
    here.script = (message) =>
      message.type === 'PING' && here.of('HELLO').length === 1 ? [] : null;
    here.send({ type: 'PING', id: 250_000 });
    if (behind.length > 0) here.send(...behind);
    await until('the client has read it', () => here.of('PONG').length === 1);
    for (let second = 0; second < 80; second++) await pass(1_000);
    expect([here.of('HELLO').length, here.of('PONG').length]).toEqual([hellos, pongs]);
    vi.useRealTimers();
  });

  it('asks for an answer once it is stable again, as one ends the longer wait', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
    const client = connect();
    await liveAt(client, here);
    here.script = (message) => (message.type === 'PING' ? [] : null);
    for (let second = 0; second < 26; second++) await pass(1_000);
    expect(here.of('HELLO')).toHaveLength(2);
    here.script = () => null;
    const before = here.of('PING').length;
    for (let second = 0; second < 16; second++) await pass(1_000);
    expect(here.of('PING')).toHaveLength(before + 1);
    vi.useRealTimers();
  });

  it('learns that its clock was set though something always comes', async () => {
    vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    let aheadMs = 0;
    const client = connect({ now: () => Date.now() + aheadMs });
    await liveAt(client, here);
    aheadMs = 7_200_000;
    for (let second = 0; second < 40; second += 5) {
      here.send({ type: 'NODES', urls: [] });
      await pass(5_000);
    }
    expect(client.connection.clockOffsetMs).toBeLessThan(-7_000_000);
    vi.useRealTimers();
  });
});

describe('a page that came over TLS', () => {
  it('does not go on without, and says so', async () => {
    /** As if the peer had a certificate. */
    class Trusting extends WebSocket {
      constructor(url: string, protocols: string[]) {
        super(url.replace('wss:', 'ws:'), protocols);
      }
    }
    vi.stubGlobal('location', { protocol: 'https:' });
    const url = here.url.replace('ws:', 'wss:');
    const client = connect({ url, WebSocket: Trusting as NonNullable<ClientOptions['WebSocket']> });
    await liveAt(client, here);
    await told(here, [httpUrl(there)]);
    expect(client.connection.error).toBeUndefined();
    await here.stop();
    await until('it says so', () => client.connection.error?.code === 'INVALID_OPTION');
    expect(client.connection.error?.message).toContain(`${there.url} lacks TLS`);
    expect(there.received).toEqual([]);
  });
});
