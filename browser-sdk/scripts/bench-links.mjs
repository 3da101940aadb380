// What a client makes of links that are slow or long, all at once beside a running node; three minutes at most:
// npm run bench:links [-- --url http://127.0.0.1:8080/ --token …]
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { WebSocket } from 'ws';
import { TopGunClient } from '../dist/index.js';

const { values } = parseArgs({
  options: {
    url: { type: 'string', default: 'http://127.0.0.1:8080/' },
    token: { type: 'string' },
  },
});
const TICK_MS = 10;
const WITHIN_MS = 150_000;
/** What a link takes beyond that which is in the air, as the buffer of a proxy; the kernels have theirs on top. */
const BUFFER_BYTES = 64 << 10;
const run = Date.now().toString(36);

/** Passes on what one socket gets to another, at so many bits a second and so much later. */
function carry(from, to, bitsPerSecond, delayMs) {
  const waiting = [];
  let bytes = 0;
  let lastMs = performance.now();
  from.on('data', (data) => {
    waiting.push(data);
    bytes += data.length;
    if (bytes > BUFFER_BYTES + (bitsPerSecond * delayMs) / 8_000) from.pause();
  });
  const timer = setInterval(() => {
    const nowMs = performance.now();
    let room = Math.round((bitsPerSecond * (nowMs - lastMs)) / 8_000);
    lastMs = nowMs;
    while (room > 0 && waiting.length > 0) {
      const piece = waiting[0].subarray(0, room);
      waiting[0] = waiting[0].subarray(room);
      if (waiting[0].length === 0) waiting.shift();
      room -= piece.length;
      bytes -= piece.length;
      setTimeout(() => to.write(piece), delayMs);
    }
    if (bytes <= BUFFER_BYTES) from.resume();
  }, TICK_MS);
  from.on('error', () => {});
  from.on('close', () => {
    clearInterval(timer);
    to.destroy();
  });
}

function clientAt(url) {
  return new TopGunClient({ url, token: values.token, WebSocket, storage: 'memory' });
}

/** A client behind a link, and how many connections it has made. */
async function behind(kbitPerSecond, roundTripMs) {
  const node = new URL(values.url);
  const link = { connections: 0 };
  const relay = createServer({ noDelay: true }, (near) => {
    link.connections++;
    const far = connect({ host: node.hostname, port: node.port, noDelay: true });
    carry(near, far, kbitPerSecond * 1_000, roundTripMs / 2);
    carry(far, near, kbitPerSecond * 1_000, roundTripMs / 2);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  link.client = clientAt(`http://127.0.0.1:${relay.address().port}/`);
  return link;
}

const near = clientAt(values.url);
const textOf = (bytes, version = 0) => `${version} `.padEnd(bytes, 'x');

async function filled(name, keys, bytes, version = 0) {
  const map = near.getMap(`${name}-${run}`);
  const writes = Array.from({ length: keys }, (_, i) => map.set(`k${i}`, textOf(bytes, version)));
  await Promise.all(writes.map((write) => write.server));
  return { name: `${name}-${run}`, keys, bytes };
}

async function timed(promise) {
  const startMs = performance.now();
  const isLate = await Promise.race([promise.then(() => false), sleep(WITHIN_MS, true)]);
  return isLate ? 'never' : `${((performance.now() - startMs) / 1_000).toFixed(1)} s`;
}

function holds(client, { name, keys, bytes }, version = 0) {
  const map = client.getMap(name);
  const text = textOf(bytes, version);
  return Array.from({ length: keys }).filter((_, i) => map.get(`k${i}`) === text).length;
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

/** Meanwhile it writes, and opens a small map. */
async function download(map, kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  const whole = timed(synced(link.client, map));
  await sleep(10_000);
  const [acknowledged, opened] = await Promise.all([
    timed(link.client.getMap(`notes-${run}`).set('k', 1).server),
    timed(synced(link.client, small)),
  ]);
  return `whole after ${await whole}, a write ${acknowledged}, a small map ${opened}; ${link.connections} connections`;
}

async function upload(kbitPerSecond, roundTripMs) {
  const link = await behind(kbitPerSecond, roundTripMs);
  const write = link.client.getMap(`upload-${run}`).set('k', textOf(250_000));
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
      near.getMap(busy.name).set(`k${writes % busy.keys}`, textOf(busy.bytes, writes));
    }
  }, 10);
  await sleep(60_000);
  await filled('quiet', quiet.keys, quiet.bytes, 1);
  const startMs = performance.now();
  const tookMs = () => performance.now() - startMs;
  while (holds(link.client, quiet, 1) < quiet.keys && tookMs() < 100_000) await sleep(500);
  const there = `${holds(link.client, quiet, 1)} of ${quiet.keys} changes of a quiet map`;
  return `${there} after ${Math.round(tookMs() / 1_000)} s; ${link.connections} connections`;
}

const tell = async (what, result) => console.log(`${what}: ${await result}`);
await tell('10 MB, 50 Mbit/s, 150 ms', download(large, 50_000, 150));
await Promise.all([
  tell('10 MB, 1.6 Mbit/s, 150 ms', download(large, 1_600, 150)),
  tell('600 kB, 50 kbit/s, 400 ms', download(medium, 50, 400)),
  tell('one entry of 250 kB, 50 kbit/s, 400 ms', download(single, 50, 400)),
  tell('250 kB up, 50 kbit/s, 400 ms', upload(50, 400)),
  tell('changes of 8 Mbit/s, 1.6 Mbit/s, 150 ms', outrun(1_600, 150)),
]);
process.exit();
