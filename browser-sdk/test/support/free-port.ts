import { once } from 'node:events';
import { createServer } from 'node:net';

/** Each test file has ports of its own, and each run other ones. `VITEST_POOL_ID` may be the same for two that run at once. */
const BLOCK = (process.ppid + Number(process.env.VITEST_WORKER_ID ?? 0)) % 200;

/** Below those that the kernel hands out, which it may give to another socket before a process has started. */
let next = 12_000 + BLOCK * 100;

/** A port of the loopback on which nobody listens, for a process that is about to be started. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = next++;
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') continue;
      throw error;
    }
    await once(server.close(), 'close');
    return port;
  }
}
