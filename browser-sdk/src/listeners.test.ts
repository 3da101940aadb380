import { describe, expect, it } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { STORE } from '../test/support/peer.ts';
import { until } from '../test/support/until.ts';
import { MemoryStore } from './memory-store.ts';

/* An application calls the client from its listeners. */

/** Ends what would not end. */
const CALLS_MAX = 200;

/** Behind all microtasks. */
function nextTask(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve));
}

describe('a listener of the connection', () => {
  it('may write though nothing can be stored', async () => {
    const open = (): Promise<never> => Promise.reject(new Error('private'));
    const client = connect({ storage: Object.assign(new MemoryStore(), { open }) });
    let calls = 0;
    client.connection.subscribe(({ state }) => {
      if (state === 'live' && ++calls < CALLS_MAX) client.getMap('presence').set('me', 'online');
    });
    await until('it is sent', () => peer.operations.length > 0);
    expect(calls).toBeLessThan(10);
  });

  it('may forget when it is told that all is forgotten', async () => {
    const client = await live(connect());
    let calls = 0;
    client.connection.subscribe(({ error }) => {
      if (error?.code === 'FORGOTTEN' && ++calls < CALLS_MAX) void client.forget();
    });
    await client.forget();
    await nextTask();
    expect(calls).toBe(1);
  });

  it('waits for the same end when it closes a client that closes', async () => {
    const client = await live(connect());
    let again: Promise<void> | undefined;
    client.connection.subscribe(() => {
      again = client.close();
    });
    const first = client.close();
    expect(again).toBe(first);
    await first;
  });

  it('is told that it is live with its node, and without the error from before', async () => {
    let tries = 0;
    const client = connect({
      token: () => (tries++ ? 'token' : Promise.reject(new Error('not yet'))),
    });
    const seen: unknown[] = [];
    client.connection.subscribe(
      (it) => it.state === 'live' && seen.push([it.nodeId, it.error?.code]),
    );
    await live(client);
    expect(seen[0]).toEqual(['peer', undefined]);
  });
});

describe('a listener of refusals', () => {
  it('may write what is refused at once, too', async () => {
    const client = connect();
    client.connection.pause();
    let calls = 0;
    client.outbox.onRejected(({ item, value }) => {
      if (++calls < CALLS_MAX) client.getMap('drafts').set(item.key, value ?? null);
    });
    client.getMap('m').set('k', 1);
    await client.forget();
    expect(calls).toBe(2);
  });

  it('counts once what it adds again, though it opens the map for that', async () => {
    const client = await live(connect());
    const released = client.getCounters('n');
    await released.synced;
    client.release('n');
    await nextTask();
    const writes = [released.add('k', 1), released.add('k', 10)];
    peer.script = (message) => {
      if (message.type !== 'OPS') return null;
      peer.script = () => null;
      const rejections = writes.map(
        ({ id }) => ({ opId: id, code: 'FORBIDDEN', text: '' }) as const,
      );
      return [{ ...peer.ack(message), runs: [], rejections }];
    };
    client.outbox.onRejected(({ item, value }) =>
      client.getCounters(item.map).add(item.key, value as number),
    );
    await until('all is sent', () => client.outbox.size === 0);
    expect(client.getCounters('n').get('k')).toBe(11);
  });

  it('may pause, behind which the rest of the frame counts no more', async () => {
    const client = await live(connect());
    peer.script = (message) =>
      message.type === 'OPS'
        ? [peer.refuse(message, 'FORBIDDEN'), STORE, { type: 'SYNCED', subId: 1 }]
        : [];
    const map = client.getMap('m');
    await map.loaded;
    client.outbox.onRejected(client.connection.pause);
    await map.set('k', 1).server;
    expect([client.connection.state, map.status]).toEqual(['paused', 'local']);
  });
});

describe('a listener of writes', () => {
  it('keeps the write that it is told of when it updates by a selection', async () => {
    type Task = { list: number; text: string; isEdited?: boolean };
    const client = connect();
    const map = client.getMap<Task>('m');
    const selection = client.getMap<Task>('m', { where: { list: 1 } });
    await selection.synced;
    client.getMap<null>('m').set('k', null); // so that the object is a value, and written whole
    await map.set('k', { list: 1, text: 'old' }).server;
    map.subscribe(() => {});
    const end = map.onWrite((key) => {
      end();
      selection.update(key, { isEdited: true });
    });
    await map.update('k', { text: 'new' }).server;
    expect(map.get('k')).toEqual({ list: 1, text: 'new', isEdited: true });
  });

  it('has what it writes sent behind what it was told of', async () => {
    const map = connect().getMap('m');
    await map.synced;
    map.subscribe(() => {});
    map.onWrite((key) => key === 'a' && map.set('b', 1));
    await map.set('a', 1).server;
    expect(peer.operations.map(({ key }) => key)).toEqual(['a', 'b']);
  });

  it('is not told of an update that changes nothing', () => {
    const map = connect().getMap<{ isEdited: boolean }>('m');
    map.subscribe(() => {});
    let calls = 0;
    map.onWrite((key) => ++calls < CALLS_MAX && map.update(key, { isEdited: true }));
    map.set('k', { isEdited: false });
    expect(calls).toBe(2);
  });
});

describe('a listener of a map', () => {
  it('keeps it when it comes in the turn of its release, whatever is opened between', async () => {
    const client = connect();
    const map = client.getMap('a');
    await Promise.all([map.synced, map.set('k', 1).server]);
    client.connection.pause();
    client.release('a');
    client.getMap('b');
    map.subscribe(() => {});
    await nextTask();
    expect(map.get('k')).toBe(1);
  });
});
