import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import { MemoryStore } from './memory-store.ts';

let said: string[];

beforeEach(() => {
  said = [];
  vi.spyOn(console, 'warn').mockImplementation((text) => said.push(text));
});

afterEach(() => {
  vi.restoreAllMocks();
});

it('the console tells of a write that is refused if nobody listens', async () => {
  const client = connect();
  const notes = client.getMap<{ at: Date }>('notes');
  await notes.set('a', { at: new Date() }).server;
  client.outbox.onRejected(() => {});
  await notes.set('b', { at: new Date() }).server;
  expect(said).toEqual([expect.stringMatching('notes/a is refused: INVALID_VALUE')]);
});

it('the console tells of a write to a client that is closed, and so does its outbox', async () => {
  const client = connect();
  const notes = client.getMap<number>('notes');
  await client.close();
  notes.set('a', 1);
  notes.delete('b');
  const refused = (key: string): unknown =>
    expect.stringMatching(`notes/${key} is refused: CLOSED`);
  expect(said).toEqual([refused('a'), refused('b')]);
  const codes: string[] = [];
  client.outbox.onRejected(({ rejection }) => codes.push(rejection.code));
  expect(await notes.set('c', 1).local).toMatchObject({ ok: false, code: 'CLOSED' });
  expect(codes).toEqual(['CLOSED']);
});

it('the console tells of writes that wait for a level, which is no error', async () => {
  const client = await live(connect({ ack: 'replicated' }));
  expect(said).toEqual([expect.stringMatching('writes wait: the server reaches persisted only')]);
  expect(client.connection.error).toBeUndefined();
  client.getMap('m').set('k', 1);
  await until('it is sent', () => peer.operations.length > 0);
  expect(peer.of('OPS')[0]?.level).toBe(3);
});

it('the console tells once that writes are not kept if nobody listens', async () => {
  const storage = Object.assign(new MemoryStore(), {
    append: () => Promise.reject(new Error('full')),
  });
  const numbers = (await live(connect({ storage }))).getMap<number>('numbers');
  await numbers.set('a', 1).server;
  await numbers.set('b', 2).server;
  expect(said).toEqual([expect.stringMatching('STORAGE_FAILED.*full')]);
});

it('the console tells once that no node is there', async () => {
  const url = 'ws://127.0.0.1:9/sync';
  connect({ url });
  await until('it says so', () => said.length > 0);
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  expect(said).toEqual([expect.stringMatching(`no connection to ${url}: .*ECONNREFUSED`)]);
});

it('the console tells what is wrong with a token', async () => {
  const token = (): string => ({ token: 'as it came' }) as unknown as string;
  connect({ token });
  await until('it says so', () => said.length > 0);
  expect(said[0]).toContain('UNAUTHENTICATED: TypeError: the token is no text');
});
