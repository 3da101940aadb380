import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { TopGunClient } from './client.ts';

/** What the connection says, each time that it changes. */
function seenOf(client: TopGunClient): string[] {
  const seen: string[] = [];
  client.connection.subscribe(({ state, error }) => {
    const now = `${state} ${error?.message}`;
    if (seen.at(-1) !== now) seen.push(now);
  });
  return seen;
}

function tokens(): (string | null)[] {
  return peer.of('HELLO').map(({ token }) => token);
}

beforeEach(() => {
  peer.script = (message, self) => {
    if (message.type !== 'HELLO' || message.token?.startsWith('good')) return null;
    self.close(4401, 'a wrong token');
    return [];
  };
});

/** A busy machine may take longer than the second that waitFor gives. */
const PATIENCE = { timeout: 30_000 };

afterEach(() => {
  vi.useRealTimers();
});

describe('a token', () => {
  it('that is fixed and refused is not shown again until the application says so', async () => {
    const client = connect({ token: 'bad' });
    const seen = seenOf(client);
    await until('it is refused', () => client.connection.state === 'failed');
    expect(client.connection.error).toMatchObject({
      code: 'UNAUTHENTICATED',
      message: 'a wrong token',
    });
    expect(seen).not.toContain('waiting a wrong token');
    client.connection.resume();
    await until('it is refused again', () => tokens().length === 2);
  });

  it('is asked for whenever a node is reached', async () => {
    let asked = 0;
    const client = await live(connect({ token: () => `good ${++asked}` }));
    peer.drop();
    await until('it is back', () => tokens().length === 2); // it may be gone for a millisecond only
    await live(client);
    expect(tokens()).toEqual(['good 1', 'good 2']);
  });

  it('that is refused, though another one may be had, is told of and asked for again', async () => {
    const given = ['bad', 'good'];
    const client = connect({ token: async () => given.shift() ?? '' });
    const seen = seenOf(client);
    await live(client);
    expect(tokens()).toEqual(['bad', 'good']);
    expect(seen).toContain('waiting a wrong token');
    expect(client.connection.error).toBeUndefined();
  });

  it.each<[string, string, () => string | Promise<string>]>([
    ['throws', 'Error: no session', () => unreachable()],
    ['rejects', 'Error: no network', () => Promise.reject(new Error('no network'))],
    ['gives none', 'a wrong token', () => undefined as unknown as string],
  ])(
    'that cannot be had, as its function %s, is told of and asked for again',
    async (_, text, fail) => {
      let asked = 0;
      const client = connect({ token: () => (++asked === 1 ? fail() : 'good') });
      const seen = seenOf(client);
      await live(client);
      expect(seen).toContain(`waiting ${text}`);
      expect(tokens().at(-1)).toBe('good');
    },
  );

  it('that fails is told, though other nodes have addresses that this page may not use', async () => {
    vi.stubGlobal('location', { protocol: 'https:' });
    let isLoggedIn = true;
    const client = connect({ token: () => (isLoggedIn ? 'good' : unreachable()) });
    await live(client);
    peer.send({ type: 'NODES', urls: ['ws://10.0.0.7/sync'] });
    isLoggedIn = false;
    peer.drop();
    await until('it is told', () => client.connection.error?.code === 'UNAUTHENTICATED');
    // It may be on its way again by now.
    await until('it waits', () => client.connection.state === 'waiting');
    vi.unstubAllGlobals();
  });

  it('that does not come is asked for again, and not shown when it comes late', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const late: ((token: string) => void)[] = [];
    const client = connect({ token: () => new Promise((resolve) => late.push(resolve)) });
    await vi.waitFor(() => expect(late).toHaveLength(1), PATIENCE);
    await vi.advanceTimersByTimeAsync(8_000);
    expect(client.connection.error?.code).toBe('UNAUTHENTICATED');
    await vi.waitFor(() => expect(late).toHaveLength(2), PATIENCE);
    late[0]?.('good but late');
    late[1]?.('good');
    await vi.waitFor(() => expect(client.connection.state).toBe('live'), PATIENCE);
    expect(tokens()).toEqual(['good']);
  });
});

function unreachable(): never {
  throw new Error('no session');
}
