// What a client makes of links that are slow or long, all at once beside a running node; three minutes at most:
// npm run bench:links [-- --url http://127.0.0.1:8080/ --token …]
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { WebSocket } from 'ws';
import { TopGunClient } from '../dist/index.js';
import { relay } from './relay.mjs';

const { values } = parseArgs({
  options: {
    url: { type: 'string', default: 'http://127.0.0.1:8080/' },
    token: { type: 'string' },
  },
});
const WITHIN_MS = 150_000;
const run = Date.now().toString(36);

function clientAt(url) {
  return new TopGunClient({ url, token: values.token, WebSocket, storage: 'memory' });
}

/** A client behind a link, and how many connections it has made. */
async function behind(kbitPerSecond, roundTripMs) {
  const link = await relay(values.url, kbitPerSecond, roundTripMs);
  link.client = clientAt(link.url);
  return link;
}

const near = clientAt(values.url);
/** Bytes that cannot be compressed, or the links would have nothing to carry. */
const noise = (bytes, key, version = 0) =>
  createHash('shake128', { outputLength: bytes }).update(`${key} ${version}`).digest();

async function filled(name, keys, bytes, version = 0) {
  const map = near.getMap(`${name}-${run}`);
  const writes = Array.from({ length: keys }, (_, i) => map.set(`k${i}`, noise(bytes, i, version)));
  await Promise.all(writes.map((write) => write.server));
  return { name: `${name}-${run}`, keys, bytes };
}

async function timed(promise) {
  const startMs = performance.now();
  const isLate = await Promise.race([promise.then(() => false), sleep(WITHIN_MS, true)]);
  return isLate ? 'never' : `${((performance.now() - startMs) / 1_000).toFixed(1)} s`;
}

async function until(isSo) {
  while (!isSo()) await sleep(100);
}

function holds(client, { name, keys, bytes }, version = 0) {
  const map = client.getMap(name);
  return Array.from({ length: keys }).filter((_, i) =>
    noise(bytes, i, version).equals(map.get(`k${i}`) ?? new Uint8Array()),
  ).length;
}

async function synced(client, map) {
  await client.getMap(map.name).synced;
  if (holds(client, map) !== map.keys) throw new Error(`${map.name} is not as it was written`);
}

const small = await filled('small', 10, 100);
const medium = await filled('medium', 600, 1_000);
const large = await filled('large', 10_000, 1_000);
const single = await filled('single', 1, 250_000);
const busy = await filled('busy', 3_000, 1_000);
const quiet = await filled('quiet', 1_000, 10);

async function writeAndOpen(client) {
  const [acknowledged, opened] = await Promise.all([
    timed(client.getMap(`notes-${run}`).set('k', 1).server),
    timed(synced(client, small)),
  ]);
  return `a write ${acknowledged}, a small map ${opened}`;
}

async function download(map, kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  const whole = timed(synced(link.client, map));
  await sleep(10_000);
  const meanwhile = await writeAndOpen(link.client);
  return `whole after ${await whole}, ${meanwhile}; ${link.connections} connections`;
}

async function upload(kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  const write = link.client.getMap(`upload-${run}`).set('k', noise(250_000, 0));
  return `acknowledged after ${await timed(write.server)}; ${link.connections} connections`;
}

/** One map changes by 1 MB a second, and after a minute each entry of another one does. */
async function outrun(kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  await Promise.all([synced(link.client, busy), synced(link.client, quiet)]);
  let writes = 0;
  setInterval(() => {
    for (let i = 0; i < 10; i++) {
      writes++;
      near.getMap(busy.name).set(`k${writes % busy.keys}`, noise(busy.bytes, 0, writes));
    }
  }, 10);
  const meanwhile = sleep(15_000).then(() => writeAndOpen(link.client));
  await sleep(60_000);
  await filled('quiet', quiet.keys, quiet.bytes, 1);
  const startMs = performance.now();
  const tookMs = () => performance.now() - startMs;
  while (holds(link.client, quiet, 1) < quiet.keys && tookMs() < 100_000) await sleep(500);
  const there = `${holds(link.client, quiet, 1)} of ${quiet.keys} changes of a quiet map`;
  return `${there} after ${Math.round(tookMs() / 1_000)} s, ${await meanwhile}; ${link.connections} connections`;
}

/** Fifty entries change twenty times a second each, as cursors or prices do. */
async function follow(bytes, kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  const map = await filled('hot', 50, bytes);
  await synced(link.client, map);
  let version = 0;
  const changes = setInterval(() => filled('hot', map.keys, bytes, ++version), 50);
  await sleep(20_000);
  const meanwhile = writeAndOpen(link.client);
  await sleep(10_000);
  clearInterval(changes);
  const last = await timed(until(() => holds(link.client, map, version) === map.keys));
  return `the last ones after ${last}, ${await meanwhile}; ${link.connections} connections`;
}

const tell = async (what, result) => console.log(`${what}: ${await result}`);
await tell('10 MB, 50 Mbit/s, 150 ms', download(large, 50_000, 150));
await Promise.all([
  tell('10 MB, 1.6 Mbit/s, 150 ms', download(large, 1_600, 150)),
  tell('600 kB, 50 kbit/s, 400 ms', download(medium, 50, 400)),
  tell('one entry of 250 kB, 50 kbit/s, 400 ms', download(single, 50, 400)),
  tell('250 kB up, 50 kbit/s, 400 ms', upload(50, 400)),
  tell('changes of 8 Mbit/s, 1.6 Mbit/s, 150 ms', outrun(1_600, 150)),
  tell('changes of 4 Mbit/s to 50 entries, 1.6 Mbit/s, 150 ms', follow(500, 1_600, 150)),
]);
process.exit();
