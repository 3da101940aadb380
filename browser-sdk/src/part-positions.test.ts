import { beforeEach, describe, expect, it } from 'vitest';
import { blockOf } from './block-codec.ts';
import { HybridClock } from './clock.ts';
import { setDelta, updateDelta } from './delta.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { Subscriptions } from './subscriptions.ts';

const NAME = 'jobs?{"state":"running"}';
const KEY = 'job';
const partition = partitionOf(KEY);
const stampAt = (ms: number) => ({ ms, counter: 0, writer: 'other' });
const set = (fields: object) => setDelta(fields, stampAt(1), FOREVER, DEFAULT_LIMITS);
const update = (ms: number, fields: object) => updateDelta(fields, stampAt(ms), DEFAULT_LIMITS);
const RUNNING = set({ state: 'running' });

let subscriptions: Subscriptions;
let replica: Replica;

beforeEach(() => {
  subscriptions = new Subscriptions(new HybridClock(() => 0, 'me'), () => {});
  replica = new Replica(
    NAME,
    'map',
    () => 50,
    () => {},
  );
  subscriptions.add(replica);
  connect('00000000000000a1');
});

function connect(storeId: string): void {
  subscriptions.goOffline();
  subscriptions.goLive(DEFAULT_LIMITS);
  subscriptions.handle({ type: 'STORE', ref: 0, storeId, incarnation: 1 });
}

function tell(seq: number, cell = RUNNING): void {
  const block = blockOf([{ map: NAME, key: KEY, cell }]);
  subscriptions.handle({ type: 'DELTA', partition, ref: 0, seq, block });
}

/** Without the entry, which has left by then. */
function endChunks(seq: number): void {
  const chunk = { subId: 1, partition, ref: 0, seq, more: false, block: blockOf([]) };
  subscriptions.handle({ type: 'SNAPSHOT', ...chunk });
}

const seq = () => replica.slices[partition]?.position?.seq;

describe('the position of a selection', () => {
  it('is that of the last chunk if nothing came before', () => {
    endChunks(11);
    expect(seq()).toBe(11);
  });

  it('is none behind a chunk that may have overtaken the news that an entry left', () => {
    tell(9);
    endChunks(11);
    expect(seq()).toBeUndefined();
    tell(10, update(2, { state: 'done' }));
    expect([seq(), replica.size]).toEqual([10, 0]);
  });

  it('is none behind a repair that may have overtaken it', () => {
    const place = { subId: 1, map: NAME, partition, depth: 0 };
    const digests = new Uint8Array(8).fill(1);
    subscriptions.handle({ type: 'DIGEST', ...place, ref: 0, seq: 11, digests });
    tell(9);
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block: blockOf([]) });
    expect(seq()).toBeUndefined();
    tell(10, update(2, { state: 'done' }));
    expect([seq(), replica.size]).toEqual([10, 0]);
  });

  it('stays that of a repair behind a chunk that knows nothing of what that has brought', () => {
    const place = { subId: 1, map: NAME, partition, depth: 0 };
    const digests = new Uint8Array(8).fill(1);
    subscriptions.handle({ type: 'DIGEST', ...place, ref: 0, seq: 9, digests });
    const block = blockOf([{ map: NAME, key: KEY, cell: RUNNING }]);
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block });
    endChunks(11);
    expect([seq(), replica.size]).toEqual([9, 1]);
  });

  it('is none behind a chunk that goes on from one which it has left since', () => {
    endChunks(11);
    connect('00000000000000a1');
    tell(9);
    endChunks(12);
    expect(seq()).toBeUndefined();
  });

  it('goes back to a change that brings an entry behind a later chunk', () => {
    endChunks(11);
    tell(9);
    expect(seq()).toBe(9);
  });
});

it('keeps nothing of an entry that left a selection for a store that never had it so', () => {
  endChunks(1);
  tell(2);
  tell(3, update(3, { note: 'lost' }));
  tell(4, update(4, { state: 'done' }));
  connect('00000000000000b2');
  const digest = { subId: 1, map: NAME, partition, ref: 0, seq: 1, depth: 0 };
  subscriptions.handle({ type: 'DIGEST', ...digest, digests: new Uint8Array(8) });
  tell(2, RUNNING);
  expect(replica.get(KEY)).toEqual({ state: 'running' });
});

it('gets an entry from the chunk of a store that has not heard of its leaving', () => {
  tell(3, update(3, { state: 'done' }));
  connect('00000000000000b2');
  const block = blockOf([{ map: NAME, key: KEY, cell: RUNNING }]);
  const chunk = { subId: 1, partition, ref: 0, seq: 1, more: false, block };
  subscriptions.handle({ type: 'SNAPSHOT', ...chunk });
  expect(replica.get(KEY)).toEqual({ state: 'running' });
});

it('and from that of a store with which it was compared while it had no position', () => {
  tell(3, update(3, { state: 'done' }));
  subscriptions.handle({ type: 'STORE', ref: 0, storeId: '00000000000000b2', incarnation: 1 });
  const digest = { subId: 1, map: NAME, partition, ref: 0, seq: 1, depth: 0 };
  subscriptions.handle({ type: 'DIGEST', ...digest, digests: new Uint8Array(8) });
  connect('00000000000000b2');
  const block = blockOf([{ map: NAME, key: KEY, cell: RUNNING }]);
  const chunk = { subId: 1, partition, ref: 0, seq: 2, more: false, block };
  subscriptions.handle({ type: 'SNAPSHOT', ...chunk });
  expect(replica.get(KEY)).toEqual({ state: 'running' });
});
