import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { TopGunClient } from '../../src/index.ts';
import { NodeProcess } from '../support/node-process.ts';
import { until } from '../support/until.ts';

const SECRET = randomBytes(32);
/** For so long a node takes a token that has ended, as clocks differ. */
const SKEW_S = 60;

let dir: string;
let node: NodeProcess;
const clients: TopGunClient[] = [];

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'topgun-keys-'));
  const keys = join(dir, 'keys.json');
  await writeFile(
    keys,
    JSON.stringify({ keys: [{ kty: 'oct', alg: 'HS256', k: SECRET.toString('base64url') }] }),
  );
  node = await NodeProcess.start(`
    topgun.auth.tokens = ["the token of the operator"]
    topgun.auth.jwt {
      keys = "${keys}"
      rules = [
        { maps = "notes:{sub}", may = write }
        { maps = news, may = read }
        { maps = tasks, may = write, where { owner = "{sub}" } }
      ]
    }`);
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

afterAll(async () => {
  await node?.remove();
  await rm(dir, { recursive: true, force: true });
});

function connect(token: string | (() => string)): TopGunClient {
  const client = new TopGunClient({ url: node.url, WebSocket, storage: 'memory', token });
  clients.push(client);
  return client;
}

/** As the application's own server would sign it. */
function tokenFor(sub: string, endsInS = 3600): string {
  const part = (it: object) => Buffer.from(JSON.stringify(it)).toString('base64url');
  const claims = { sub, exp: Math.floor(Date.now() / 1000) + endsInS };
  const text = `${part({ alg: 'HS256', typ: 'JWT' })}.${part(claims)}`;
  return `${text}.${createHmac('sha256', SECRET).update(text).digest('base64url')}`;
}

it('a person reads and writes what the rules say, and nothing else', async () => {
  const operator = connect('the token of the operator');
  await operator.getMap<string>('news').set('1', 'new').server;
  const ada = connect(tokenFor('ada'));
  const bob = connect(tokenFor('bob'));
  const adas = ada.getMap<string>('notes:ada');
  expect(await adas.set('1', 'mine').server).toMatchObject({ ok: true });

  const news = ada.getMap<string>('news');
  await until('ada has the news', () => news.get('1') === 'new');
  const refused = await news.set('1', 'newer').server;
  expect(refused).toMatchObject({ ok: false, code: 'FORBIDDEN' });
  expect(news.get('1')).toBe('new');

  const taken = bob.getMap<string>('notes:ada');
  await until('bob is told', () => taken.error?.code === 'FORBIDDEN');
  expect(await taken.set('1', 'his').server).toMatchObject({ ok: false });
  expect(taken.size).toBe(0);
  expect(adas.get('1')).toBe('mine');
});

it('a person whose token ends goes on with the next one', async () => {
  let asked = 0;
  const ada = connect(() => tokenFor('ada', ++asked === 1 ? 3 - SKEW_S : 3600));
  const notes = ada.getMap<string>('notes:ada');
  await notes.synced;
  await until('the next token was asked for', () => asked === 2);
  expect(await notes.set('2', 'later').server).toMatchObject({ ok: true });
  expect(ada.connection.error).toBeUndefined();
  expect(asked).toBe(2);
});

it('people have their own entries of one map, and only those', async () => {
  const tasks = connect('the token of the operator').getMap<{ owner: string; text: string }>(
    'tasks',
  );
  const ada = connect(tokenFor('ada'));
  const own = ada.getMap<{ owner: string; text: string }>('tasks', { where: { owner: 'ada' } });
  await tasks.set('1', { owner: 'bob', text: 'his' }).server;
  expect(await own.set('2', { owner: 'ada', text: 'hers' }).server).toMatchObject({ ok: true });
  await own.synced;
  expect([...own.entries()]).toEqual([['2', { owner: 'ada', text: 'hers' }]]);

  const forbidden = { ok: false, code: 'FORBIDDEN' };
  expect(await own.update('1', { owner: 'ada' }).server).toMatchObject(forbidden);
  expect(await own.update('2', { owner: 'bob' }).server).toMatchObject(forbidden);
  expect(await own.delete('1').server).toMatchObject(forbidden);
  expect(own.get('2')).toEqual({ owner: 'ada', text: 'hers' });

  const his = ada.getMap('tasks', { where: { owner: 'bob' } });
  const all = ada.getMap('tasks');
  await until('both are refused', () => [his, all].every((it) => it.error?.code === 'FORBIDDEN'));
  expect([his.size, all.get('1')]).toEqual([0, undefined]);
  await until('the operator has both', () => tasks.get('2') !== undefined);
  expect(tasks.get('1')).toEqual({ owner: 'bob', text: 'his' });
  expect(await own.delete('2').server).toMatchObject({ ok: true });
  await until('the operator sees it', () => tasks.size === 1);
});

it('compresses nothing unasked, as sizes could tell one person of what another has', async () => {
  const socket = new WebSocket(`${node.url.replace('http', 'ws')}/sync`, [
    'topgun.1.deflate',
    'topgun.1',
  ]);
  await once(socket, 'open');
  socket.close();
  expect(socket.protocol).toBe('topgun.1');
});
