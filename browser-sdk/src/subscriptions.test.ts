import { beforeEach, describe, expect, it } from 'vitest';
import { blockOf } from './block-codec.ts';
import { HybridClock } from './clock.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import type { Message } from './message.ts';
import { encodeFrame } from './message-codec.ts';
import { Replica } from './replica.ts';
import { Subscriptions } from './subscriptions.ts';

const STORE = { storeId: '00000000000000a1', incarnation: 1 };

let subscriptions: Subscriptions;
let frames: (readonly Message[])[];

beforeEach(() => {
  frames = [];
  subscriptions = new Subscriptions(new HybridClock(() => 0, 'me'), (frame) => frames.push(frame));
});

/** The next subscription: the first one is 1. */
function subscribe(name: string): Replica {
  const replica = new Replica(
    name,
    'map',
    () => 50,
    () => {},
  );
  subscriptions.add(replica);
  return replica;
}

describe('a map', () => {
  it('is not synced while it is repaired', () => {
    const one = subscribe('one');
    const place = { subId: 1, map: 'one', partition: 3, depth: 0 };
    const compare = (digests: Uint8Array): void =>
      subscriptions.handle({ type: 'DIGEST', ...place, ref: 0, seq: 7, digests });
    subscriptions.goLive(DEFAULT_LIMITS);
    subscriptions.handle({ type: 'STORE', ref: 0, ...STORE });
    subscriptions.handle({ type: 'SYNCED', subId: 1 });
    compare(new Uint8Array(8));
    expect(one.status).toBe('synced');
    compare(new Uint8Array(8).fill(1));
    expect(one.status).toBe('local');
    subscriptions.handle({ type: 'BUCKETS', ...place, buckets: [0], block: blockOf([]) });
    expect(one.status).toBe('synced');
  });

  it('that was one too many is not asked for twice on the next connection', () => {
    const one = subscribe('one');
    subscribe('two');
    subscriptions.goLive(DEFAULT_LIMITS);
    subscriptions.handle({ type: 'ERROR', code: 'TOO_MANY', text: '', about: 2 });
    subscriptions.goOffline();
    subscriptions.goLive(DEFAULT_LIMITS);
    frames.length = 0;
    subscriptions.remove(one);
    expect(frames).toEqual([[{ type: 'UNSUBSCRIBE', subId: 1 }]]);
  });

  it('that was one too many is asked for once more where room was made before that was told', () => {
    const one = subscribe('one');
    const two = subscribe('two');
    subscriptions.goLive(DEFAULT_LIMITS);
    subscriptions.remove(one);
    frames.length = 0;
    subscriptions.handle({ type: 'ERROR', code: 'TOO_MANY', text: '', about: 2 });
    expect(two.error).toBeUndefined();
    subscriptions.handle({ type: 'ERROR', code: 'TOO_MANY', text: '', about: 2 });
    expect(two.error?.code).toBe('TOO_MANY');
    expect(frames).toMatchObject([[{ type: 'SUBSCRIBE', subId: 2 }]]);
  });
});

it('many maps are asked for in frames that the server takes', () => {
  for (let map = 0; map < 80; map++) {
    for (const slice of subscribe(`map-${map}`).slices) slice.position = { ...STORE, seq: 2 ** 40 };
  }
  subscriptions.goLive({ ...DEFAULT_LIMITS, frameBytesMax: 65_536 });
  expect(frames.flat().length).toBe(80);
  expect(Math.max(...frames.map((frame) => encodeFrame(frame).length))).toBeLessThan(65_536);
});
