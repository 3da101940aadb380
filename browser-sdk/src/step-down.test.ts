import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { peer as alone, connect, live } from '../test/support/clients.ts';
import { Peer } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import type { TopGunClient } from './client.ts';
import { STABLE_AFTER_MS } from './link-times.ts';

/* Of a client that has moved to the majority, while the node that it was given first goes on alone. */

/** The third node, at a port that is closed. */
const GONE = 'http://127.0.0.1:1';

let majority: Peer;

beforeEach(async () => {
  vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout'] });
  majority = await Peer.start('majority');
  majority.highestLevel = 3;
});

afterEach(async () => {
  vi.useRealTimers();
  await majority.stop();
});

/** Gives where it is live from then on, each time that it is told so. */
async function move(
  client: TopGunClient,
  urls = [majority.url, GONE],
  isAway = false,
): Promise<(string | undefined)[]> {
  const { connection } = await live(client);
  alone.send({ type: 'NODES', urls }, { type: 'PING', id: 1 });
  await until('it has read that', () => alone.of('PONG').length === 1);
  if (isAway)
    alone.script = () => {
      alone.drop();
      return [];
    };
  alone.drop();
  await until('it has moved', () => connection.nodeId === majority.name);
  await vi.advanceTimersByTimeAsync(STABLE_AFTER_MS);
  const nodes: (string | undefined)[] = [];
  connection.subscribe(({ state, nodeId }) => state === 'live' && nodes.push(nodeId));
  return nodes;
}

describe('another node that reaches less than the last one', () => {
  it('is passed over, with whatever it tells', async () => {
    const client = connect();
    await client.getMap('m').synced;
    const nodes = await move(client);
    alone.script = ({ type }) =>
      type === 'HELLO' ? [alone.welcome(), { type: 'NODES', urls: [] }] : null;
    for (const times of [1, 2]) {
      await vi.advanceTimersByTimeAsync(STABLE_AFTER_MS);
      majority.drop();
      await until('it is live again', () => nodes.length === times);
    }
    expect(nodes).toEqual([majority.name, majority.name]);
    expect([alone.of('HELLO').length, alone.of('SUBSCRIBE').length]).toEqual([3, 1]);
  });

  it('is passed over by its other address, too', async () => {
    const nodes = await move(
      connect({ urls: [alone.url, `${alone.url}?again`] }),
      [majority.url, GONE],
      true,
    );
    alone.script = () => null;
    majority.drop();
    await until('it is live again', () => nodes.length > 0);
    expect(nodes).toEqual([majority.name]);
  });

  it('is stayed at the second time', async () => {
    const nodes = await move(connect());
    await majority.stop();
    await until('it is live again', () => nodes.length > 0);
    expect([nodes, alone.of('HELLO').length]).toEqual([[alone.name], 3]);
  });

  it('is stayed at though others greet with more, and send the client on', async () => {
    const nodes = await move(connect());
    majority.script = ({ type }) => {
      if (type === 'HELLO') setTimeout(() => majority.drop(), 20);
      return null;
    };
    majority.drop();
    await until('it is live there', () => nodes.includes(alone.name));
  });

  it('is stayed at where it is the second of two', async () => {
    const nodes = await move(connect(), [alone.url, majority.url]);
    await majority.stop();
    await until('it is live again', () => nodes.length > 0);
    expect([nodes, alone.of('HELLO').length]).toEqual([[alone.name], 2]);
  });

  it('is stayed at where no other address is known, as behind a balancer', async () => {
    const { connection } = await live(connect({ urls: [alone.url] }));
    const welcome = { ...alone.welcome(), nodeId: 'next', highestLevel: 1 } as const;
    alone.script = ({ type }) => (type === 'HELLO' ? [welcome] : null);
    alone.drop();
    await until('it is live there', () => connection.nodeId === 'next');
    expect(alone.of('HELLO')).toHaveLength(2);
  });
});

it('a node that is left alone keeps its client', async () => {
  const nodes = await move(connect());
  alone.script = ({ type }) => {
    if (type === 'HELLO') alone.drop();
    return [];
  };
  majority.highestLevel = 2;
  majority.drop();
  await until('it is live again', () => nodes.length > 0);
  expect([nodes, majority.of('HELLO').length]).toEqual([[majority.name], 2]);
});
