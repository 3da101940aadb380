import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { GridSlice } from '../test/support/grid-slice.ts';
import { blockOf } from './block-codec.ts';
import { type Cell, merge } from './cell.ts';
import { HybridClock } from './clock.ts';
import { counterCell } from './counter-cell.ts';
import { addDelta, setDelta, updateDelta } from './delta.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import type { MapKind } from './map-kind.ts';
import type { Fetch, Message } from './message.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import type { Stamp } from './stamp.ts';
import { Subscriptions } from './subscriptions.ts';
import { valueCell } from './value-cell.ts';

/* A client that goes on at a replica that does not have yet all that the one before had. */

const MAP = 'm';
const KEY = 'k';
const PARTITION = partitionOf(KEY);
const FRONTIER_MS = 100;
/** Behind the frontier, and newer. */
const [OLD, NEW] = [50, 150];

let sent: Message[];
let replica: Replica;
let subscriptions: Subscriptions;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  sent = [];
  subscriptions = new Subscriptions(new HybridClock(() => 0, 'me'), (messages) => {
    sent.push(...messages);
  });
});

afterEach(() => {
  subscriptions.goOffline();
  vi.useRealTimers();
});

const at = (ms: number, writer = 'w'): Stamp => ({ ms, counter: 0, writer });
const value = (content: number | undefined, ms: number): Cell =>
  valueCell(at(ms), content, FOREVER);

/** A client that got this from one replica and is compared with another. */
async function move(
  kind: MapKind,
  from: Cell,
  to: Cell | undefined,
  store = 1,
  map = MAP,
): Promise<void> {
  replica = new Replica(
    map,
    kind,
    () => NEW,
    () => {},
  );
  replica.setStatus('local');
  subscriptions.add(replica);
  subscriptions.goLive(DEFAULT_LIMITS);
  for (const ref of [0, 1]) {
    subscriptions.handle({ type: 'STORE', ref, storeId: `00000000000000a${ref}`, incarnation: 1 });
  }
  const block = blockOf([{ map, key: KEY, cell: from }]);
  const place = { subId: 1, partition: PARTITION, ref: 0 };
  subscriptions.handle({ type: 'SNAPSHOT', ...place, seq: 7, more: false, block });
  const server = new GridSlice(map, PARTITION, to === undefined ? [] : [[KEY, to]]);
  server.ref = store;
  server.frontierMs = FRONTIER_MS;
  subscriptions.handle(server.digest(1, 0));
  await Promise.resolve();
  const question = sent.at(-1) as Fetch;
  if (question.type === 'FETCH') subscriptions.handle(server.answer(question));
  expect(replica.slices[PARTITION]?.cells.get(KEY)).toEqual(to);
}

function catchUp(cell: Cell): void {
  const block = blockOf([{ map: MAP, key: KEY, cell }]);
  subscriptions.handle({ type: 'DELTA', partition: PARTITION, ref: 1, seq: 1_000, block });
}

const fields = setDelta({ a: 1 }, at(OLD), FOREVER, DEFAULT_LIMITS);
const edited = merge(fields, updateDelta({ a: 2 }, at(NEW), DEFAULT_LIMITS));
const tags = addDelta('x', at(NEW), DEFAULT_LIMITS);
const share = (plus: number): Cell => counterCell(null, [{ stamp: at(NEW, 'me'), plus, minus: 0 }]);

describe('what a client was shown and the next replica does not have yet', () => {
  it.each<[string, MapKind, Cell, Cell | undefined, unknown, unknown]>([
    ['a value', 'map', value(2, NEW), value(1, OLD), 2, 1],
    ['a value that is new', 'map', value(2, NEW), undefined, 2, undefined],
    ['a removal', 'map', value(undefined, NEW), value(1, OLD), undefined, 1],
    ['a field', 'map', edited, fields, { a: 2 }, { a: 1 }],
    ['a tag', 'or-map', tags, undefined, ['x'], undefined],
    ['a count', 'counters', share(5), share(4), 5, 4],
  ])('as %s, is shown on for a while', async (_, kind, from, to, shown, there) => {
    await move(kind, from, to);
    expect(replica.get(KEY)).toEqual(shown);
    await vi.advanceTimersByTimeAsync(9_999);
    expect(replica.get(KEY)).toEqual(shown);
    await vi.advanceTimersByTimeAsync(1);
    expect(replica.get(KEY)).toEqual(there);
  });

  it('is shown on behind a comparison with the same replica, if it is an own write', async () => {
    await move('map', value(1, OLD), value(1, OLD), 0);
    replica.removePending(KEY, { cell: value(2, NEW) }, true);
    const server = new GridSlice(MAP, PARTITION, [[KEY, value(1, OLD)]]);
    subscriptions.handle(server.digest(1, 0));
    await Promise.resolve();
    subscriptions.handle(server.answer(sent.at(-1) as Fetch));
    expect(replica.get(KEY)).toBe(2);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(replica.get(KEY)).toBe(1);
  });

  it('stays when that has it in time, and nobody is told of anything', async () => {
    await move('map', edited, fields);
    replica.notify();
    const told: unknown[] = [];
    replica.listeners.subscribe(({ changes }) => told.push(...changes));
    catchUp(edited);
    await vi.advanceTimersByTimeAsync(20_000);
    replica.notify();
    expect([replica.get(KEY), told]).toEqual([{ a: 2 }, []]);
  });

  it('stays when that is lost too, until another one has had its time', async () => {
    await move('map', value(2, NEW), value(1, OLD));
    subscriptions.goOffline();
    await vi.advanceTimersByTimeAsync(60_000);
    subscriptions.goLive(DEFAULT_LIMITS);
    await vi.advanceTimersByTimeAsync(9_999);
    expect(replica.get(KEY)).toBe(2);
    await vi.advanceTimersByTimeAsync(1);
    expect(replica.get(KEY)).toBe(1);
  });

  it.each([
    ['two minutes are over', () => vi.advanceTimersByTime(60_000)],
    ['the server says so', () => subscriptions.handle({ type: 'LAG', lags: false })],
    [
      'it connects anew',
      () => {
        subscriptions.goOffline();
        subscriptions.goLive(DEFAULT_LIMITS);
      },
    ],
  ])('stays while changes lag, until %s', async (_, end) => {
    await move('map', value(2, NEW), value(1, OLD));
    subscriptions.handle({ type: 'LAG', lags: true });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(replica.get(KEY)).toBe(2);
    end();
    await vi.advanceTimersByTimeAsync(10_000);
    expect(replica.get(KEY)).toBe(1);
  });

  it('gives way at once to what is newer there', async () => {
    await move('map', value(2, NEW), value(3, NEW + 1));
    expect(replica.get(KEY)).toBe(3);
  });

  it('is not shown if it may have been removed and forgotten there', async () => {
    await move('map', value(2, OLD), undefined);
    expect(replica.get(KEY)).toBeUndefined();
  });

  it('is not shown if a selection has it no more, as it was changed most of the time', async () => {
    const entry = setDelta({ a: 1 }, at(NEW), FOREVER, DEFAULT_LIMITS);
    await move('map', entry, undefined, 1, 'm?{"a":1}');
    expect(replica.size).toBe(0);
  });

  it('is not shown if it is the same replica, which knows better', async () => {
    await move('map', value(2, NEW), undefined, 0);
    expect(replica.get(KEY)).toBeUndefined();
  });
});

it.each([
  ['before', false, 10_000],
  ['meanwhile', true, 70_000],
])(
  'a selection opened %s shows what the server has taken while changes lag',
  (when, lags, goneWithinMs) => {
    const part = new Replica(
      'm?{"a":1}',
      'map',
      () => 0,
      () => {},
    );
    if (when === 'before') subscriptions.add(part);
    subscriptions.handle({ type: 'LAG', lags: true });
    if (when === 'meanwhile') subscriptions.add(part);
    part.setStatus('synced');
    part.take(KEY, fields);
    vi.advanceTimersByTime(60_000);
    part.expire();
    expect(part.get(KEY)).toEqual({ a: 1 });
    subscriptions.handle({ type: 'LAG', lags });
    vi.advanceTimersByTime(goneWithinMs);
    part.expire();
    expect(part.get(KEY)).toBeUndefined();
  },
);
