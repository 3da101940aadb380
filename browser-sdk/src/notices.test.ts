import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { TopGunClient } from './client.ts';

let client: TopGunClient;
/** By how much the clock is ahead of the timers, as in a tab in the background. */
let lateMs: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  lateMs = 0;
  const now = (): number => Date.now() + lateMs;
  client = new TopGunClient({ url: 'ws://127.0.0.1:1', WebSocket, storage: 'memory', now });
  client.connection.pause();
});

afterEach(async () => {
  vi.useRealTimers();
  await client.close();
});

it('entries that end one after the other are told ten times a second', async () => {
  const map = client.getMap<number>('events');
  for (let i = 1; i <= 1_000; i++) map.set(`k${i}`, i, { ttlMs: 1_000 + i });
  await vi.advanceTimersByTimeAsync(500);
  const batches: number[] = [];
  map.subscribe(({ changes }) => batches.push(changes.length));
  await vi.advanceTimersByTimeAsync(1_600);
  expect(map.size).toBe(0);
  expect(batches.reduce((sum, one) => sum + one)).toBe(1_000);
  expect(batches.length).toBeLessThanOrEqual(11);
});

it('an entry that was over is told when it is back, though its end was not told yet', async () => {
  const map = client.getMap<string>('present');
  await map.set('me', 'here', { maxIdleMs: 1_000 }).local;
  const told: unknown[] = [];
  map.subscribe(({ changes }) => told.push(...changes));
  lateMs = 2_000;
  expect(map.has('me')).toBe(false);
  await map.touch('me').local;
  expect(told).toMatchObject([{ key: 'me', value: 'here' }]);
});
