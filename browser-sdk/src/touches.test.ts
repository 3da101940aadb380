import { describe, expect, it, vi } from 'vitest';
import { connect, peer } from '../test/support/clients.ts';
import { haltElapsed } from '../test/support/elapsed.ts';
import { until } from '../test/support/until.ts';
import type { RejectedWrite } from './api.ts';
import { type Cell, lifeOf } from './cell.ts';
import type { TopGunClient } from './client.ts';
import { setDelta, touchDelta, updateDelta } from './delta.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { MemoryStore } from './memory-store.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';

const HOUR = 3_600_000;
const MILK = { list: 'todo', text: 'milk' };
const PARTITION = partitionOf('a');

const stampAt = (ms: number) => ({ ms, counter: 0, writer: 'me' });
const set = (ms: number, card: object): Cell =>
  setDelta(card, stampAt(ms), { expiresMs: 0, idleMs: HOUR, touchedMs: ms }, DEFAULT_LIMITS);

describe('an own touch of an object that a replica lacks', () => {
  const touch = { cell: touchDelta(set(2, MILK), 40) as Cell };
  const open = (): Replica =>
    new Replica(
      'cards',
      'map',
      () => 50,
      () => {},
    );

  it('shows nothing, and counts once the object has come', () => {
    const replica = open();
    replica.addPending('a', touch);
    expect([replica.get('a'), replica.size]).toEqual([undefined, 0]);
    replica.confirm(PARTITION, 'a', set(2, MILK));
    expect([replica.get('a'), replica.size]).toEqual([MILK, 1]);
    expect(lifeOf(replica.cell('a') as Cell).touchedMs).toBe(40);
  });

  it('does not empty an earlier one, nor when the server has taken it', () => {
    const replica = open();
    replica.confirm(PARTITION, 'a', set(1, { text: 'earlier' }));
    replica.addPending('a', touch);
    expect(replica.get('a')).toEqual({ text: 'earlier' });
    replica.removePending('a', touch, true);
    expect(replica.get('a')).toEqual({ text: 'earlier' });
  });
});

it('a touch that an earlier page made by reading is no write of which anybody is told', async () => {
  let nowMs = Date.now();
  const options = { storage: new MemoryStore(), now: () => nowMs };
  const earlier = connect(options);
  await earlier.getMap('cards').set('a', MILK, { maxIdleMs: 40_000 }).server;
  earlier.connection.pause();
  nowMs += 12_000;
  earlier.getMap('cards').get('a');
  await earlier.close();

  peer.script = (it) => (it.type === 'OPS' ? [peer.refuse(it, 'FORBIDDEN')] : null);
  const later = connect(options);
  const refused: RejectedWrite[] = [];
  later.outbox.onRejected((write) => refused.push(write));
  await until('the touch is refused', () => peer.operations.length > 1 && later.outbox.size === 0);
  expect(refused).toEqual([]);
});

it('a touch waits for what is kept, though an update of its object is shown before that', async () => {
  let nowMs = Date.now();
  const client = connect({ storage: new MemoryStore(), now: () => nowMs });
  const todo = client.getMap('cards', { where: { list: 'todo' } });
  const earlier = client.getMap('cards');
  await earlier.set('a', MILK, { maxIdleMs: HOUR }).server;
  client.release('cards');
  await until('it is let go of', () => earlier.status === 'local');
  client.connection.pause();
  todo.update('a', { text: 'oat' });
  nowMs += HOUR - 1_000;
  const cards = client.getMap('cards');
  await cards.touch('a').local;
  await cards.loaded;
  nowMs += 2_000;
  expect(cards.has('a')).toBe(true);
});

it('a touch of an earlier page counts, though it is taken over before the page that has set its object', async () => {
  let nowMs = Date.now();
  const storage = new MemoryStore();
  const openPage = (): TopGunClient => {
    const client = connect({ storage, now: () => nowMs });
    client.connection.pause();
    nowMs += HOUR * 0.75;
    return client;
  };
  const first = openPage();
  first.getMap('cards').set('a', MILK, { maxIdleMs: HOUR });
  await first.close();
  const second = openPage();
  second.getMap('cards').touch('a');
  await second.close();
  // A browser gives them by their names, which are random.
  vi.spyOn(storage, 'writers').mockResolvedValue((await storage.writers()).toReversed());
  const cards = openPage().getMap('cards');
  await cards.loaded;
  expect(cards.get('a')).toEqual(MILK);
});

describe('a selection', () => {
  function synced(wallMs: () => number = () => 1): Replica {
    const replica = new Replica('cards?{"list":"todo"}', 'map', wallMs, () => {});
    replica.setStatus('synced');
    return replica;
  }

  it('lets go of an entry that is gone though this client goes on writing to it', () => {
    const pass = haltElapsed();
    const replica = synced();
    replica.take('a', set(1, MILK));
    const shown = [2, 3, 4, 5].map((ms) => {
      pass(4_000);
      replica.take('a', updateDelta({ text: 'typed' }, stampAt(ms), DEFAULT_LIMITS));
      replica.expire();
      return replica.get('a') !== undefined;
    });
    expect(shown).toEqual([true, true, false, false]);
  });

  it('shows each write for as long as the server may take to tell of it', () => {
    const pass = haltElapsed();
    const replica = synced();
    replica.take('a', set(1, { ...MILK, text: 'first' }));
    pass(9_000);
    replica.take('a', set(2, MILK));
    const shown = [2_000, 7_000, 12_000].map((ms) => {
      pass(ms);
      replica.expire();
      return replica.get('a');
    });
    expect(shown).toEqual([MILK, MILK, undefined]);
  });

  it('shows it no longer where the clock turns out to have been ahead', () => {
    const pass = haltElapsed();
    let wallMs = 3_600_000;
    const replica = synced(() => wallMs);
    replica.take('a', set(1, MILK));
    wallMs = 5;
    expect(replica.nextExpiryMs).toBe(10_005);
    pass(10_000);
    replica.expire();
    expect(replica.get('a')).toBeUndefined();
  });
});
