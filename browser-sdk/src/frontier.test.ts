import { beforeEach, describe, expect, it } from 'vitest';
import { blockOf, type Entry } from './block-codec.ts';
import type { Cell } from './cell.ts';
import { HybridClock } from './clock.ts';
import { counterCell, SHARE_MS } from './counter-cell.ts';
import { setDelta, updateDelta } from './delta.ts';
import { join } from './join.ts';
import { FOREVER, type Life } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import type { MapKind } from './map-kind.ts';
import type { Message } from './message.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { Subscriptions } from './subscriptions.ts';
import { valueCell } from './value-cell.ts';

const KEY = 'k';
const PARTITION = partitionOf(KEY);
/** Of another partition. */
const FAR = 'far away';

const value = (ms: number, content: number | undefined, life: Life = FOREVER): Cell =>
  valueCell({ ms, counter: 0, writer: 'w' }, content, life);

let subscriptions: Subscriptions;

beforeEach(() => {
  subscriptions = new Subscriptions(new HybridClock(() => 0, 'me'), () => {});
  goLive();
});

function goLive(): void {
  subscriptions.goLive(DEFAULT_LIMITS);
  subscriptions.handle({ type: 'STORE', ref: 0, storeId: '00000000000000a1', incarnation: 1 });
}

/** The next subscription: the first one is 1. */
function subscribe(name: string, kind: MapKind = 'map'): Replica {
  const replica = new Replica(
    name,
    kind,
    () => 50,
    () => {},
  );
  replica.setStatus('local');
  subscriptions.add(replica);
  return replica;
}

function snapshot(subId: number, entry: Entry, frontierMs?: number): Message {
  const partition = partitionOf(entry.key);
  const block = blockOf([entry]);
  const chunk = { type: 'SNAPSHOT', subId, partition, ref: 0, seq: 7, more: false, block } as const;
  return frontierMs === undefined ? chunk : { ...chunk, frontierMs };
}

/** A replica that was kept, with the position that it states. */
function asItWasLeft(replica: Replica): void {
  replica.confirm(PARTITION, KEY, value(3, undefined));
  const slice = replica.slices[PARTITION];
  if (slice) slice.position = { storeId: '00000000000000a1', incarnation: 1, seq: 7 };
}

function frontier(frontierMs: number): Message {
  return { type: 'FRONTIER', partition: PARTITION, ref: 0, seq: 9, frontierMs };
}

function objectAt(ms: number): Message {
  const cell = setDelta({ n: 1 }, { ms, counter: 0, writer: 'w' }, FOREVER, DEFAULT_LIMITS);
  const block = blockOf([{ map: 'one', key: KEY, cell }]);
  return { type: 'DELTA', partition: PARTITION, ref: 0, seq: 10, block };
}

function digest(digests = new Uint8Array(8)): Message {
  const place = { subId: 1, map: 'one', partition: PARTITION, ref: 0, seq: 7, depth: 0 };
  return { type: 'DIGEST', ...place, digests, frontierMs: 2 };
}

function cellOf(replica: Replica): Cell | undefined {
  return replica.slices[PARTITION]?.cells.get(KEY);
}

describe('the frontier of a partition', () => {
  it('takes what it has passed from all maps, and moves their positions', () => {
    const [one, two] = [subscribe('one'), subscribe('two')];
    subscriptions.handle(snapshot(1, { map: 'one', key: KEY, cell: value(3, undefined) }));
    subscriptions.handle(snapshot(2, { map: 'two', key: KEY, cell: value(4, undefined) }));
    for (const replica of [one, two]) replica.dirty[PARTITION] = false;
    subscriptions.handle(frontier(3));
    expect([cellOf(one), cellOf(two)]).toEqual([undefined, value(4, undefined)]);
    expect([one.dirty[PARTITION], two.dirty.includes(true)]).toEqual([true, false]);
    for (const replica of [one, two]) {
      expect(replica.slices[PARTITION]?.position?.seq).toBe(9);
    }
  });

  it('comes with the last chunk, for the map of that chunk', () => {
    const [one, two] = [subscribe('one'), subscribe('two')];
    two.confirm(PARTITION, KEY, value(3, undefined));
    subscriptions.handle(snapshot(1, { map: 'one', key: KEY, cell: value(3, undefined) }, 3));
    expect([cellOf(one), cellOf(two)]).toEqual([undefined, value(3, undefined)]);
  });

  it('is not taken from the chunk of another map, which may have overtaken changes', () => {
    const one = subscribe('one');
    subscribe('two');
    asItWasLeft(one);
    subscriptions.handle(snapshot(2, { map: 'two', key: KEY, cell: value(9, 1) }, 3));
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    expect(cellOf(one)).toEqual(value(3, undefined));
  });

  it('takes nothing for good of which a touch is still to come', () => {
    const life = { expiresMs: 0, idleMs: 5, touchedMs: 1 };
    const one = subscribe('one');
    one.confirm(PARTITION, KEY, value(1, 1, life));
    subscriptions.handle(frontier(30));
    const touched = value(1, 1, { ...life, touchedMs: 48 });
    subscriptions.handle(snapshot(1, { map: 'one', key: KEY, cell: touched }, 30));
    expect(one.get(KEY)).toBe(1);
    expect(one.slices[partitionOf(FAR)]?.isCaughtUp).toBe(false);
  });

  it('takes what came live during a repair, too', () => {
    const one = subscribe('one');
    subscriptions.handle(digest(new Uint8Array(8).fill(1)));
    one.confirm(PARTITION, KEY, value(2, undefined));
    const place = { subId: 1, map: 'one', partition: PARTITION, depth: 0 };
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block: blockOf([]) });
    expect([one.slices[PARTITION]?.isCaughtUp, cellOf(one)]).toEqual([true, undefined]);
  });

  it('hides no own write that another replica has acknowledged during a repair', () => {
    const one = subscribe('one');
    asItWasLeft(one);
    const place = { subId: 1, map: 'one', partition: PARTITION, depth: 0 };
    subscriptions.handle(digest());
    one.removePending(KEY, { cell: value(40, 1) }, true);
    subscriptions.handle(frontier(3));
    for (const next of [[digest()], []]) {
      subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block: blockOf([]) });
      for (const message of next) subscriptions.handle(message);
    }
    expect([one.slices[PARTITION]?.isCaughtUp, one.get(KEY)]).toEqual([true, 1]);
    subscriptions.goOffline();
  });

  it('is taken at once, so that a removal hides no object that comes next', () => {
    const one = subscribe('one');
    asItWasLeft(one);
    subscriptions.handle(frontier(3));
    subscriptions.handle(objectAt(10));
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    expect(one.get(KEY)).toEqual({ n: 1 });
  });

  it('takes an own removal that it had passed when that is acknowledged', () => {
    const one = subscribe('one');
    subscriptions.handle(digest());
    one.removePending(KEY, { cell: value(1, undefined) }, true);
    subscriptions.handle(objectAt(10));
    expect(one.get(KEY)).toEqual({ n: 1 });
  });

  it('moves no position before all is said to be sent', () => {
    const one = subscribe('one');
    asItWasLeft(one);
    subscriptions.handle(frontier(3));
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    expect(one.slices[PARTITION]?.position?.seq).toBe(7);
    subscriptions.handle(frontier(4));
    expect(one.slices[PARTITION]?.position?.seq).toBe(9);
  });

  it('ends no repair, whatever else is said to be sent', () => {
    const one = subscribe('one');
    asItWasLeft(one);
    subscriptions.handle(digest(new Uint8Array(8).fill(1)));
    subscriptions.handle(frontier(3));
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    expect(one.slices[PARTITION]?.isCaughtUp).toBe(false);
  });

  it('takes nothing from what was kept of another store', () => {
    const one = subscribe('one');
    asItWasLeft(one);
    subscriptions.handle({ type: 'STORE', ref: 1, storeId: '00000000000000a2', incarnation: 1 });
    subscriptions.handle({ ...frontier(3), ref: 1 } as Message);
    expect(cellOf(one)).toEqual(value(3, undefined));
  });

  it('is not that of the store before, where a repair goes on at one that has none', () => {
    const one = subscribe('one');
    const place = { subId: 1, map: 'one', partition: PARTITION, depth: 0 };
    const digests = new Uint8Array(8).fill(1);
    subscriptions.handle(digest(digests));
    subscriptions.handle({ type: 'STORE', ref: 1, storeId: '00000000000000b2', incarnation: 1 });
    subscriptions.handle({ type: 'DIGEST', ...place, ref: 1, seq: 1, digests });
    const block = blockOf([{ map: 'one', key: KEY, cell: value(1, undefined) }]);
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block });
    subscriptions.handle({ type: 'DIGEST', ...place, ref: 1, seq: 1, digests });
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block });
    expect(cellOf(one)).toEqual(value(1, undefined));
  });

  it('folds what was counted, of which nobody is told', () => {
    const counters = subscribe('likes', 'counters');
    const told: unknown[] = [];
    const share = { stamp: { ms: 5, counter: 0, writer: 'w' }, plus: 3, minus: 1 };
    const cell = counterCell(null, [share]);
    subscriptions.handle(snapshot(1, { map: 'likes', key: KEY, cell }));
    counters.listeners.subscribe(({ changes }) => told.push(...changes));
    counters.notify();
    subscriptions.handle(frontier(5 + SHARE_MS));
    counters.notify();
    expect(cellOf(counters)).toEqual(counterCell({ ms: 5, plus: 3, minus: 1 }, []));
    expect([counters.get(KEY), counters.size, told]).toEqual([2, 1, []]);
  });

  it('leaves what is not confirmed', () => {
    const one = subscribe('one');
    subscriptions.handle(snapshot(1, { map: 'one', key: KEY, cell: value(3, undefined) }));
    one.addPending(KEY, { cell: value(2, 7) });
    expect(one.get(KEY)).toBeUndefined();
    subscriptions.handle(frontier(3));
    // The server will say what becomes of it.
    expect([one.get(KEY), one.size]).toEqual([7, 1]);
  });
});

describe('a field that was removed and forgotten while its entry was out of a selection', () => {
  const map = 'cards?{"list":"todo"}';
  const at = (ms: number) => ({ ms, counter: 0, writer: 'w' });
  const card = (fields: object) => setDelta(fields, at(1), FOREVER, DEFAULT_LIMITS);
  const move = (ms: number, list: string) => updateDelta({ list }, at(ms), DEFAULT_LIMITS);
  const back = join(card({ list: 'todo' }), move(5, 'todo'));

  function tell(seq: number, cell: Cell): void {
    const block = blockOf([{ map, key: KEY, cell }]);
    subscriptions.handle({ type: 'DELTA', partition: PARTITION, ref: 0, seq, block });
  }

  it('does not come back with a change that overtakes the news of the frontier', () => {
    const todo = subscribe(map);
    const cell = card({ list: 'todo', text: 'milk' });
    subscriptions.handle(snapshot(1, { map, key: KEY, cell }));
    tell(8, move(4, 'done'));
    subscriptions.goOffline();
    goLive();
    tell(11, back);
    subscriptions.handle(snapshot(1, { map, key: KEY, cell: back }, 3));
    expect(todo.get(KEY)).toEqual({ list: 'todo' });
  });

  it('nor behind a new connection on which nothing is sent of the partition', () => {
    const todo = subscribe(map);
    const cell = card({ list: 'todo', text: 'milk' });
    subscriptions.handle(snapshot(1, { map, key: KEY, cell }));
    tell(8, move(4, 'done'));
    subscriptions.handle(frontier(3));
    subscriptions.goOffline();
    goLive();
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    tell(10, back);
    expect(todo.get(KEY)).toEqual({ list: 'todo' });
  });
});
