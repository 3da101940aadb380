import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const TICK_MS = 10;
/** What a link takes beyond that which is in the air, as the buffer of a proxy; the kernels have theirs on top. */
const BUFFER_BYTES = 64 << 10;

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

/** A link to a node, as fast both ways and without loss: its address, how many have connected, and the bytes that the node has sent. */
export async function relay(url, kbitPerSecond, roundTripMs) {
  const node = new URL(url);
  const link = { connections: 0, bytes: 0 };
  const server = createServer({ noDelay: true }, (near) => {
    link.connections++;
    const far = connect({ host: node.hostname, port: node.port, noDelay: true });
    far.on('data', (data) => {
      link.bytes += data.length;
    });
    carry(near, far, kbitPerSecond * 1_000, roundTripMs / 2);
    carry(far, near, kbitPerSecond * 1_000, roundTripMs / 2);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  link.url = `http://127.0.0.1:${server.address().port}/`;
  return link;
}
