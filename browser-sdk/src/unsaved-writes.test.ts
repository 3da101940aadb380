import { IDBFactory, IDBKeyRange } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { live, openOfflineTab, openTab, peer } from '../test/support/clients.ts';
import { haltElapsed } from '../test/support/elapsed.ts';
import {
  type City,
  keptKeys,
  keyBeside,
  keysIn,
  OF_ANOTHER,
  writeOfAnother,
} from '../test/support/kept.ts';
import { until } from '../test/support/until.ts';
import type { TopGunClient } from './client.ts';
import { Deferred } from './deferred.ts';
import { IndexedDbStore } from './indexeddb-store.ts';
import type { StoredOp } from './store.ts';

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  vi.stubGlobal('IDBKeyRange', IDBKeyRange);
});

describe('a write of one tab that is confirmed and not saved', () => {
  let passTime: (ms: number) => void;
  let one: TopGunClient;

  beforeEach(async () => {
    passTime = haltElapsed(); // so that no checkpoint is due before a tab closes
    one = await live(openTab());
  });

  /** Resolves when another tab has heard all that `one` has said so far. */
  async function heardBy(tab: TopGunClient): Promise<void> {
    const [mark, marks] = [`${Math.random()}`, tab.getMap('marks')];
    one.getMap('marks').set(mark, 1);
    await until('it has heard', () => marks.has(mark));
  }

  async function openOtherTab(): Promise<TopGunClient> {
    const tab = openOfflineTab();
    await heardBy(tab);
    await heardBy(tab); // the first may come before the answer to a new tab
    return tab;
  }

  it('is in a map that another tab opens', async () => {
    const two = await openOtherTab();
    await one.getMap('numbers').set('a', 1).server;
    await heardBy(two);
    expect(await keysIn(two.getMap('numbers'))).toEqual(['a']);
  });

  it('is in a new tab', async () => {
    await one.getCounters('visits').add('home').server;
    const visits = openOfflineTab().getCounters('visits');
    await until('it has it', () => visits.get('home') === 1);
  });

  it('stays stored though such a tab saves its own copy of that partition', async () => {
    await one.getMap('numbers').set('a', 1).server;
    const two = await openOtherTab();
    const numbers = two.getMap('numbers');
    await numbers.loaded;
    await one.close();
    peer.script = (message) => (message.type === 'SUBSCRIBE' ? [] : null);
    two.connection.resume();
    await numbers.set(keyBeside('a'), 2).server;
    await two.close();
    expect(await keptKeys()).toEqual([keyBeside('a'), 'a']);
  });

  it('does not make a tab that opens its map save less than is stored since', async () => {
    const two = await openOtherTab();
    const numbers = one.getMap('numbers');
    await numbers.synced;
    peer.change(1, { map: 'numbers', key: 'a', cell: OF_ANOTHER });
    await numbers.set(keyBeside('a'), 2).server;
    await heardBy(two);
    await two.getMap('numbers').loaded;
    await one.close();
    await two.close();
    expect(await keptKeys()).toEqual([keyBeside('a'), 'a']);
  });

  it('is in a map that the tab which has sent it has not open', async () => {
    const [two, numbers] = [await openOtherTab(), one.getMap('numbers')];
    await numbers.synced;
    one.release('numbers');
    await until('it is let go of', () => numbers.status === 'local');
    await numbers.set('a', 1).server;
    await heardBy(two);
    expect(await keysIn(two.getMap('numbers'))).toEqual(['a']);
  });

  it('is shown for good once another tab has taken it over', async () => {
    const two = await openOtherTab();
    const [other, op] = [new BroadcastChannel(`topgun ${peer.url}  1`), writeOfAnother('a', 1)];
    onTestFinished(() => other.close());
    other.postMessage({ ops: [op], settled: [{ ...op, isConfirmed: true }] });
    other.postMessage({ ops: [op], settled: [] });
    await heardBy(two);
    passTime(60_001);
    expect(await keysIn(two.getMap('numbers'))).toEqual(['a']);
  });

  it('is in no map after a minute, though one from before it was confirmed again', async () => {
    const two = await openOtherTab();
    const other = new BroadcastChannel(`topgun ${peer.url}  1`);
    onTestFinished(() => other.close());
    const confirm = (op: StoredOp): Promise<void> => {
      other.postMessage({ ops: [op], settled: [{ ...op, isConfirmed: true }] });
      return heardBy(two);
    };
    await confirm(writeOfAnother('taken over', 1));
    await confirm(writeOfAnother('old', 2));
    passTime(40_000);
    await confirm(writeOfAnother('taken over', 1));
    passTime(20_001);
    expect(await keysIn(two.getMap('numbers'))).toEqual(['taken over']);
  });

  it('is not told to the client of the next person', async () => {
    await one.getMap('numbers').set('a', 1).server;
    // So it is slow to close.
    const held: Deferred = new Deferred();
    const append = vi.spyOn(IndexedDbStore.prototype, 'append').mockReturnValueOnce(held.promise);
    onTestFinished(() => append.mockRestore());
    one.getMap('marks').set('held', 1);
    await openOfflineTab().forget();
    const next = openOfflineTab();
    one = openOfflineTab();
    await heardBy(next);
    await heardBy(next);
    const keys = await keysIn(next.getMap('numbers'));
    held.resolve();
    expect(keys).toEqual([]);
  });

  describe('and that others may have written over', () => {
    let two: TopGunClient;

    beforeEach(async () => {
      two = await openOtherTab();
      await one.getMap<City>('cities').set('a', { name: 'Aix', size: 1 }).server;
      await heardBy(two);
    });

    async function selectedIn(tab: TopGunClient): Promise<string[]> {
      await heardBy(tab);
      return await keysIn(tab.getMap<City>('cities', { where: { size: 1 } }));
    }

    it('is in a selection that another tab opens', async () => {
      expect(await selectedIn(two)).toEqual(['a']);
    });

    it('is in none once it is saved, nor in one of a new tab', async () => {
      const commit = vi.spyOn(IndexedDbStore.prototype, 'commit');
      onTestFinished(() => commit.mockRestore());
      one.release('cities');
      await until('it is saved', () => commit.mock.settledResults[0]?.type === 'fulfilled');
      expect(await selectedIn(two)).toEqual([]);
      expect(await selectedIn(await openOtherTab())).toEqual([]);
    });

    it('is in none after a minute, though it was told again', async () => {
      passTime(40_000);
      await openOtherTab();
      await heardBy(two);
      passTime(20_001);
      expect(await selectedIn(two)).toEqual([]);
      // Its writer opens no map meanwhile, and lets it go all the same.
      expect(await selectedIn(await openOtherTab())).toEqual([]);
    });
  });
});
