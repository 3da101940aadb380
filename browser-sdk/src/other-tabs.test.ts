import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, live, openOfflineTab, openTab, peer } from '../test/support/clients.ts';
import { haltElapsed } from '../test/support/elapsed.ts';
import {
  type City,
  keptKeys,
  keyBeside,
  OF_ANOTHER,
  writeOfAnother,
} from '../test/support/kept.ts';
import { until } from '../test/support/until.ts';
import { merge, viewOf } from './cell.ts';
import type { TopGunClient } from './client.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import { takeLease } from './lease.ts';
import type { StoredOp } from './store.ts';
import type { Value } from './value.ts';

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
});

describe('tabs of one browser', () => {
  it('see without a server what the others write, as it merges', async () => {
    const [one, two] = [openOfflineTab(), openOfflineTab()].map((tab) =>
      tab.getMap<City>('cities'),
    );
    one?.set('a', { name: 'Aix' });
    await until('the other one has it', () => two?.get('a') !== undefined);
    two?.update('a', { size: 3 });
    await until('it has the field', () => one?.get('a')?.size === 3);
    expect(one?.get('a')).toEqual({ name: 'Aix', size: 3 });
    one?.delete('a');
    await until('it is gone', () => two?.size === 0);
  });

  it('take back a write that they were told twice at once, as one that was stamped anew', async () => {
    const numbers = openOfflineTab().getMap<number>('numbers');
    await numbers.loaded;
    const other = new BroadcastChannel(`topgun ${peer.url}  1`);
    onTestFinished(() => other.close());
    const op = writeOfAnother('a', 1);
    other.postMessage({ isNew: false, ops: [op, op], settled: [] });
    await until('it is shown', () => numbers.has('a'));
    other.postMessage({ isNew: false, ops: [], settled: [{ ...op, isConfirmed: false }] });
    await until('it is taken back', () => !numbers.has('a'));
  });

  it('count once what each of them counts', async () => {
    const tabs = [openOfflineTab(), openOfflineTab(), openOfflineTab()];
    const counters = tabs.map((tab) => tab.getCounters('visits'));
    for (const counter of counters) for (const by of [1, 10]) counter.add('home', by);
    const values = (): number[] => counters.map((counter) => counter.get('home'));
    await until('all have the sum', () => values().every((value) => value === 33));
    tabs[0]?.connection.resume();
    await until('it is sent', () => tabs[0]?.outbox.size === 0);
    expect(values()).toEqual([33, 33, 33]);
  });

  it('see what was written before they were opened, and in maps that they open later', async () => {
    const one = openOfflineTab();
    one.getMap<number>('numbers').set('a', 1);
    await one.getMap<number>('marks').set('behind', 1).local;
    const two = openOfflineTab();
    const marks = two.getMap<number>('marks');
    await until('it has heard', () => marks.has('behind'));
    expect(marks.isPending('behind')).toBe(false); // for it is the other one's
    expect(two.getMap<number>('numbers').get('a')).toBe(1);
    expect(two.outbox.size).toBe(0);
  });

  it('tell one that is too busy to answer, too', async () => {
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'REFUSED')] : null);
    const busy = new BroadcastChannel(`topgun ${peer.url}  1`);
    const told: unknown[] = [];
    busy.onmessage = ({ data }) => {
      told.push(...data.ops.map(({ key }: StoredOp) => key));
      told.push(...data.settled.map(({ isConfirmed }: { isConfirmed: boolean }) => isConfirmed));
    };
    openTab().getMap<number>('numbers').set('a', 1);
    await until('it tells what became of it', () => told.length === 2);
    busy.close();
    expect(told).toEqual(['a', false]);
  });

  it('all see what one has left that is gone', async () => {
    const gone = openOfflineTab();
    await gone.getMap<number>('numbers').set('a', 1).local;
    await gone.close();
    const tabs = [openOfflineTab(), openOfflineTab(), openOfflineTab()];
    const seen = tabs.map((tab) => tab.getMap<number>('numbers'));
    await until('all have it', () => seen.every((numbers) => numbers.has('a')));
    expect(tabs.map((tab) => tab.outbox.size).sort()).toEqual([0, 0, 1]);
  });

  it('keep all that one of them has, though another one has less', async () => {
    haltElapsed(); // so that no checkpoint is due before a tab closes
    const [one, two] = [await live(openTab()), openOfflineTab()];
    const [numbers, less] = [one.getMap<number>('numbers'), two.getMap<number>('numbers')];
    await Promise.all([numbers.synced, less.loaded]);
    peer.change(1, { map: 'numbers', key: 'a', cell: OF_ANOTHER });
    const beside = keyBeside('a');
    await numbers.set(beside, 2).server;
    await until('the other one has it', () => less.has(beside) && numbers.has('a'));
    await one.close();
    await two.close();
    expect(await keptKeys()).toEqual([beside, 'a']);
  });

  it('take back what the server refuses to one of them', async () => {
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'REFUSED')] : null);
    const [one, two] = [openOfflineTab(), openOfflineTab()];
    one.getMap<number>('numbers').set('a', 1);
    const seen = two.getMap<number>('numbers');
    await until('the other one has it', () => seen.get('a') === 1);
    one.connection.resume();
    await until('it is taken back', () => !seen.has('a'));
  });

  it('learn what becomes of the writes of one that is gone', async () => {
    const [gone, watching] = [openOfflineTab(), openOfflineTab()];
    gone.getMap<number>('numbers').set('a', 1);
    const seen = watching.getMap<number>('numbers');
    await until('the other one has it', () => seen.get('a') === 1);
    await gone.close();
    expect(seen.get('a')).toBe(1);
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'REFUSED')] : null);
    await live(openTab());
    await until('it is taken back', () => !seen.has('a'));
  });

  it.each([
    ['is gone', undefined],
    ['is kept as done', true],
  ])(
    'take back a write whose end they have not heard of, once its record %s',
    async (_, isDone) => {
      const name = `topgun ${peer.url} `;
      const [store, other] = [new IndexedDbStore(name), new BroadcastChannel(`${name} 1`)];
      const endLease = await takeLease(`${name} other`);
      onTestFinished(async () => {
        endLease?.();
        other.close();
        await store.close();
      });
      const numbers = (await live(openTab())).getMap<number>('numbers');
      await Promise.all([numbers.synced, store.open()]);
      const [settled, unsent] = [writeOfAnother('settled', 1), writeOfAnother('unsent', 2)];
      await store.append(isDone ? [{ ...settled, isDone }, unsent] : [unsent]);
      const shown = new Promise((resolve) => numbers.subscribe(resolve));
      other.postMessage({ isNew: false, ops: [settled, unsent], settled: [] });
      expect(await shown).toMatchObject({ changes: [{ key: 'settled' }, { key: 'unsent' }] });
      await until('one is taken back', () => !numbers.has('settled'), 10_000);
      expect(numbers.has('unsent')).toBe(true);
    },
  );

  it('take back such a write beside a selection that is refused', async () => {
    peer.script = (message) =>
      message.type === 'SUBSCRIBE' && message.maps[0] !== 'numbers'
        ? [{ type: 'ERROR', code: 'FORBIDDEN', text: '', about: message.subId }]
        : null;
    const tab = await live(openTab());
    const numbers = tab.getMap<number>('numbers');
    const refused = tab.getMap<{ a: number }>('numbers', { where: { a: 1 } });
    await until('both are answered', () => numbers.status === 'synced' && !!refused.error);
    const other = new BroadcastChannel(`topgun ${peer.url}  1`);
    onTestFinished(() => other.close());
    const shown = new Promise((resolve) => numbers.subscribe(resolve));
    other.postMessage({ isNew: false, ops: [writeOfAnother('a', 1)], settled: [] });
    await shown;
    await until('it is taken back', () => !numbers.has('a'), 10_000);
  });

  it('show such a write on while their map is not synced, as the server may have it', async () => {
    peer.script = (message) =>
      message.type === 'SUBSCRIBE' && message.maps[0] === 'late' ? [] : null;
    const tab = await live(openTab());
    const [late, numbers] = [tab.getMap<number>('late'), tab.getMap<number>('numbers')];
    await Promise.all([late.loaded, numbers.synced]);
    const other = new BroadcastChannel(`topgun ${peer.url}  1`);
    onTestFinished(() => other.close());
    const ops = [{ ...writeOfAnother('a', 1), map: 'late' }, writeOfAnother('a', 2)];
    const shown = new Promise((resolve) => numbers.subscribe(resolve));
    other.postMessage({ isNew: false, ops, settled: [] });
    await shown;
    await until('one is taken back', () => !numbers.has('a'), 10_000);
    expect(late.has('a')).toBe(true);
  });

  it('see what one has sent for a map that it has not open, while it stays', async () => {
    const gone = openOfflineTab();
    await gone.getMap<number>('numbers').set('a', 1).local;
    await gone.close();
    const append = vi.spyOn(IndexedDbStore.prototype, 'append');
    onTestFinished(() => append.mockRestore());
    openTab();
    await until('it is stored as sent', () => append.mock.settledResults[0]?.type === 'fulfilled');
    const numbers = openOfflineTab().getMap<number>('numbers');
    await numbers.loaded;
    expect(numbers.get('a')).toBe(1);
  });
});

describe('tabs on a clock that is some seconds behind', () => {
  function openSlowTab(): TopGunClient {
    const tab = connect({ storage: 'auto', now: () => Date.now() - 30_000 });
    tab.connection.pause();
    return tab;
  }

  /** What the server makes of all that a tab sends. */
  async function sentBy(tab: TopGunClient, count: number): Promise<Value | undefined> {
    tab.connection.resume();
    await until('all is sent', () => peer.operations.length === count);
    return viewOf(peer.operations.map(({ cell }) => cell).reduce(merge), 0);
  }

  it('do not bring back a member that another one has removed', async () => {
    const [adding, removing] = [openSlowTab(), openSlowTab()];
    const [added, tags] = [adding.getORMap<string>('tags'), removing.getORMap<string>('tags')];
    added.add('a', 'x');
    added.add('a', 'y');
    await until('the other one has it', () => tags.get('a')?.length === 2);
    tags.remove('a', 'x');
    await until('it is gone', () => added.get('a')?.length === 1);
    await removing.close();
    expect(await sentBy(adding, 3)).toEqual(['y']);
  });

  it('move a member that nobody has removed', async () => {
    const tab = openSlowTab();
    const write = tab.getORMap<string>('tags').add('a', 'x');
    tab.connection.resume();
    const result = await write.server;
    expect(result.ok && Date.now() - result.stamp.ms).toBeLessThan(20_000);
  });
});
