import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { MILK, set, update } from '../test/support/cards.ts';
import { connect, live, openOfflineTab, openTab, peer } from '../test/support/clients.ts';
import { idsOf } from '../test/support/ids.ts';
import { until } from '../test/support/until.ts';
import type { LiveMap, LiveOrMap, Write } from './api.ts';
import { merge } from './cell.ts';
import { setDelta } from './delta.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { identityOf, orCell, valuesOf } from './or-cell.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { compareStamps } from './stamp.ts';
import { encodeValue } from './value-order.ts';

/* Many writes to one entry. Work is counted, not timed: by their square it would be 45,000 or more. */

vi.mock('./cell.ts', { spy: true });
vi.mock('./or-cell.ts', { spy: true });
vi.mock('./stamp.ts', { spy: true });
vi.mock('./value-order.ts', { spy: true });

const WRITES = 300;
const NUMBERS = Array.from({ length: WRITES }, (_, i) => i);

beforeEach(() => {
  vi.clearAllMocks();
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
});

function callsOf(spied: (...args: never[]) => unknown): number {
  const { length } = vi.mocked(spied).mock.calls;
  expect(length).toBeGreaterThan(0);
  return length;
}

function fill(set: LiveOrMap<unknown>): Write[] {
  return NUMBERS.map((id) => set.add('k', { id }));
}

/** Sets an object and changes it again and again; gives the last write. */
function type(map: LiveMap<object>): Write {
  map.set('k', { list: 'done' });
  return NUMBERS.map((at) => map.update('k', { at })).at(-1) as Write;
}

describe('a large set', () => {
  it('tells apart what is written alike, and keeps no number as the key of a table', () => {
    const alike = [1e18, 10n ** 18n, String(1e18), null, 'null', undefined, true, 'true'];
    const identities = alike.map(identityOf);
    expect(new Set(identities).size).toBe(alike.length);
    expect(identities.filter((it) => typeof it !== 'string')).toEqual([]);
  });

  it.each([true, false])(
    'is not listed anew for each write of a turn; watched: %s',
    async (isWatched) => {
      const set = openOfflineTab().getORMap('sets');
      await set.loaded;
      const told: unknown[] = [];
      if (isWatched) set.subscribe(({ changes }) => told.push(...changes));
      await fill(set).at(-1)?.local;
      const value = NUMBERS.map((id) => ({ id }));
      expect([set.get('k'), told]).toEqual([value, isWatched ? [{ key: 'k', value }] : []]);
      expect(callsOf(valuesOf)).toBeLessThan(10);
    },
  );

  it('tells nobody when a member is added that is there', async () => {
    const set = openOfflineTab().getORMap('sets');
    await Promise.all([set.loaded, set.add('k', 'a').local]);
    const listener = vi.fn();
    set.subscribe(listener);
    await set.add('k', 'a').local;
    expect(listener).not.toHaveBeenCalled();
  });

  it('has its objects encoded once, and a tag found without a look at all', async () => {
    const set = openOfflineTab().getORMap('sets');
    await set.loaded;
    fill(set);
    for (const id of NUMBERS) {
      set.remove('k', { id });
      expect(set.get('k')).toHaveLength(WRITES - 1 - id);
    }
    expect(callsOf(encodeValue)).toBeLessThan(10 * WRITES);
    expect(callsOf(compareStamps)).toBeLessThan(50 * WRITES);
  });
});

describe('what waits for the server is not merged anew', () => {
  it('for each member that others add', async () => {
    peer.script = (message) => (message.type === 'OPS' ? [] : null);
    const set = (await live(connect())).getORMap('sets');
    await set.synced;
    fill(set);
    for (const value of NUMBERS) {
      const stamp = { ms: 5, counter: value, writer: 'other' };
      peer.change(value + 1, {
        map: 'sets',
        key: 'k',
        cell: orCell([{ stamp, value, removedMs: 0 }]),
      });
    }
    await until('all are there', () => set.get('k').length === 2 * WRITES);
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });

  it.each([false, true])(
    'for each write that is refused, in any tab; taken over: %s',
    async (isTakenOver) => {
      peer.script = (message) => {
        if (message.type !== 'OPS') return null;
        const rejections = [...idsOf(message.runs)].map(
          (opId) => ({ opId, code: 'REFUSED', text: '' }) as const,
        );
        return [{ ...peer.ack(message), runs: [], rejections }];
      };
      const [first, second] = [openOfflineTab(), openOfflineTab()];
      const [own, other] = [first.getORMap('sets'), second.getORMap('sets')];
      const tab = isTakenOver ? second : first;
      tab.outbox.onRejected(() => {});
      fill(own);
      await until('the other tab shows them', () => other.get('k').length === WRITES);
      if (isTakenOver) await first.close();
      tab.connection.resume();
      await until('they are rolled back', () => tab.getORMap('sets').size + other.size === 0);
      expect(callsOf(merge)).toBeLessThan(10 * WRITES);
    },
  );

  it('for each write that is forgotten', async () => {
    const client = openOfflineTab();
    const likes = client.getCounters('likes');
    for (const _ of NUMBERS) likes.add('a');
    await client.forget();
    expect(likes.get('a')).toBe(0);
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });

  it('for each write that the server took before its map was opened', async () => {
    const before = openOfflineTab();
    await type(before.getMap('notes')).local;
    await before.close();
    peer.script = (message) => {
      if (message.type !== 'OPS') return null;
      const ids = [...idsOf(message.runs)].slice(0, WRITES / 2);
      return [{ ...peer.ack(message), runs: ids.flatMap((id) => [id, 1]) }];
    };
    const tab = openTab();
    await until('half are taken', () => tab.outbox.size === 1 + WRITES / 2);
    const notes = tab.getMap('notes');
    await notes.loaded;
    expect(notes.get('k')).toEqual({ list: 'done', at: WRITES - 1 });
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });

  it.each([false, true])(
    'for each write that is stamped anew, in any tab; taken over: %s',
    async (isTakenOver) => {
      peer.serverMs = () => Date.now() + (isTakenOver ? -600_000 : 5_000);
      const [first, second] = [openOfflineTab(), openOfflineTab()];
      const other = second.getMap<{ at: number }>('notes');
      type(first.getMap('notes'));
      await until('the other tab shows them', () => other.get('k')?.at === WRITES - 1);
      if (isTakenOver) await first.close();
      const tab = isTakenOver ? second : first;
      tab.connection.resume();
      await until('they are taken', () => peer.operations.length > 0 && tab.outbox.size === 0);
      expect(other.get('k')?.at).toBe(WRITES - 1);
      expect(callsOf(merge)).toBeLessThan(30 * WRITES);
    },
  );

  it('for each write to an entry that has left a selection', async () => {
    const client = await live(connect());
    const column = (list: string) => client.getMap<object>('notes', { where: { list } });
    const [todo, done] = [column('todo'), column('done')];
    await Promise.all([todo.synced, done.synced]);
    const stamp = { ms: 5, counter: 0, writer: 'other' };
    const cell = setDelta({ list: 'done' }, stamp, FOREVER, DEFAULT_LIMITS);
    for (const { name } of [todo, done]) peer.change(1, { map: name, key: 'k', cell });
    await until('it is there', () => done.has('k'));
    client.connection.pause();
    for (const at of NUMBERS) done.update('k', { at });
    done.update('k', { list: 'todo' });
    expect([todo.get('k'), done.size]).toEqual([{ list: 'todo', at: WRITES - 1 }, 0]);
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });

  it('for each write that is overruled', async () => {
    peer.script = (message) =>
      message.type === 'OPS' ? [{ ...peer.ack(message), overruled: message.runs }] : null;
    const tab = openOfflineTab();
    const done = tab.getMap<object>('notes', { where: { list: 'done' } });
    await done.loaded;
    const last = type(done);
    tab.connection.resume();
    await last.server;
    expect(done.size).toBe(0);
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });

  it('for each write whose place a later one takes', async () => {
    const tab = openOfflineTab();
    const map = tab.getMap<number>('numbers');
    for (const value of NUMBERS) map.set('k', value);
    await until('one is left', () => tab.outbox.size === 1);
    expect(map.get('k')).toBe(WRITES - 1);
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });
});

describe('edits behind a move that is overruled', () => {
  it('are not all merged anew for each', () => {
    const lists: Replica[] = ['todo', 'doing'].map(
      (list) =>
        new Replica(
          `cards?{"list":"${list}"}`,
          'map',
          Date.now,
          () => {},
          () => lists,
        ),
    );
    lists[0]?.confirm(partitionOf('a'), 'a', set(1, MILK));
    const move = { id: 1, cell: update(2, { list: 'doing' }), isOverruled: true };
    for (const list of lists) list.addPending('a', move);
    for (const list of lists) list.removePending('a', move, true);
    for (const i of NUMBERS) {
      const edit = { id: 2 + i, cell: update(3 + i, { text: `${i}` }) };
      for (const list of lists) list.addPending('a', edit);
    }
    expect(callsOf(merge)).toBeLessThan(10 * WRITES);
  });
});
