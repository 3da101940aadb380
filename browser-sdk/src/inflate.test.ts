import { deflateSync } from 'node:zlib';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import { encodeFrame } from './message-codec.ts';

function pings(...ids: number[]): Uint8Array {
  return encodeFrame(ids.map((id) => ({ type: 'PING', id })));
}

function answered(): number[] {
  return peer.of('PONG').map(({ id }) => id);
}

afterEach(() => {
  vi.unstubAllGlobals();
});

describe('compressed frames', () => {
  it('are read in their order among the others', async () => {
    await live(connect());
    // Enough to come out in several pieces, and later than a small one.
    const many = Array.from({ length: 8_000 }, (_, i) => 10 + i);
    for (const frame of [deflateSync(pings(...many)), pings(1), deflateSync(pings(2)), pings(3)])
      peer.sendFrame(frame);
    await until('all are answered', () => answered().length === many.length + 3);
    expect(answered()).toEqual([...many, 1, 2, 3]);
  });

  it('are read before the close that comes behind them', async () => {
    peer.script = (message) => {
      if (message.type !== 'OPS') return null;
      const long = { type: 'NODES', urls: Array<string>(30_000).fill(peer.url) } as const;
      peer.sendFrame(deflateSync(encodeFrame([long, peer.ack(message)])));
      peer.close(4401, 'and no more');
      return [];
    };
    expect(await connect().getMap('notes').set('k', 1).server).toMatchObject({ ok: true });
    expect(peer.operations).toHaveLength(1);
  });

  it('are asked for no more once one could not be inflated, and nothing behind that is read', async () => {
    await live(connect());
    expect(peer.subprotocol).toBe('topgun.1.deflate');
    const spoilt = deflateSync(pings(1));
    peer.sendFrame(spoilt.fill(0, spoilt.length - 4));
    peer.sendFrame(pings(2));
    await until('it is back', () => peer.of('HELLO').length === 2);
    expect(peer.subprotocol).toBe('topgun.1');
    expect(answered()).toEqual([]);
  });

  it('are not asked for where nothing inflates them', async () => {
    vi.stubGlobal('DecompressionStream', undefined);
    await live(connect());
    expect(peer.subprotocol).toBe('topgun.1');
  });
});
