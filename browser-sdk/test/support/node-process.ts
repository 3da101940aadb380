import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from './free-port.ts';

const LAUNCHER = process.env.TOPGUN ?? fileURLToPath(new URL('../../../topgun', import.meta.url));
const READY = /TopGun is ready at (\S+)/;
/** A node that lives for seconds is not worth the better compiler. */
const QUICK_TO_START = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC';
/** With the two processors of a small machine no test would meet a node that has more than one. */
const EVENT_LOOPS = '-XX:ActiveProcessorCount=8';
/** Long enough for a first start, which builds the node. */
const READY_WITHIN_MS = 300_000;

/** How a test run ends: by itself, by a person, by a runner that gives up, by a worker's parent that is gone. */
const ENDS = ['exit', 'SIGINT', 'SIGTERM', 'disconnect'] as const;

/** A real node as `./topgun start` runs it, with a port and data of its own. */
export class NodeProcess {
  readonly port: number;
  readonly #dataDir: string;
  readonly #config: string;
  /** The flags by which it is one of a cluster. */
  readonly #cluster: readonly string[];
  #child: ChildProcess | undefined;

  private constructor(port: number, dataDir: string, config: string, cluster: readonly string[]) {
    this.port = port;
    this.#config = config;
    this.#cluster = cluster;
    this.#dataDir = dataDir;
    for (const event of ENDS) process.once(event, this.#onEnd);
  }

  /** `config` is what its configuration file says beyond the defaults, `cluster` more flags. */
  static async start(config = '', cluster: readonly string[] = []): Promise<NodeProcess> {
    const dir = await mkdtemp(join(tmpdir(), 'topgun-node-'));
    const node = new NodeProcess(await freePort(), dir, config, cluster);
    try {
      await node.start();
    } catch (error) {
      await node.remove();
      throw error;
    }
    return node;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Resolves once the node is ready; a second time on the data that it left. */
  async start(): Promise<void> {
    const args = ['start', '--port', String(this.port), '--data', this.#dataDir, ...this.#cluster];
    if (this.#config !== '') {
      const file = join(this.#dataDir, 'test.conf');
      await writeFile(file, this.#config);
      args.push('--config', file);
    }
    // Its own process group, so that nothing it starts outlives it.
    const child = spawn(LAUNCHER, args, {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { TOPGUN_JAVA_OPTS: `${QUICK_TO_START} ${EVENT_LOOPS}`, ...process.env },
    });
    this.#child = child;
    await new Promise<void>((resolve, reject) => {
      let output = '';
      const failed = (why: string): void => reject(new Error(`${why}\n${output}`));
      const timer = setTimeout(() => failed('the node was not ready in time'), READY_WITHIN_MS);
      const read = (text: string): void => {
        output = (output + text).slice(-10_000);
        if (!READY.test(output)) return;
        clearTimeout(timer);
        resolve();
      };
      child.stdout.setEncoding('utf8').on('data', read);
      child.stderr.setEncoding('utf8').on('data', read);
      child.once('exit', (code) => {
        clearTimeout(timer);
        failed(`the node ended with ${code}`);
      });
    });
  }

  /** As a power cut: no chance to clean up. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Kills it, and leaves it an empty disk. */
  async wipe(): Promise<void> {
    await this.kill();
    await rm(this.#dataDir, { recursive: true });
    await mkdir(this.#dataDir);
  }

  /** As a service manager stops it: it hands over first. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM');
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const ended = child.exitCode === null && child.signalCode === null ? once(child, 'exit') : null;
    this.#signal(signal);
    await ended;
    this.#child = undefined;
  }

  /** Stops its process, or lets it go on: meanwhile connections are taken, and nothing answers. */
  halt(isHalted: boolean): void {
    this.#signal(isHalted ? 'SIGSTOP' : 'SIGCONT');
  }

  /** Ends the node and deletes its data. */
  async remove(): Promise<void> {
    await this.kill();
    for (const event of ENDS) process.off(event, this.#onEnd);
    await rm(this.#dataDir, { recursive: true, force: true });
  }

  readonly #onEnd = (signal: unknown): void => {
    this.#signal('SIGKILL');
    // Listening has taken away what the signal does by itself.
    if (signal !== 'SIGINT' && signal !== 'SIGTERM') return;
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };

  #signal(signal: NodeJS.Signals): void {
    const pid = this.#child?.pid;
    if (pid === undefined) return;
    try {
      process.kill(-pid, signal);
    } catch {
      // It has ended by itself.
    }
  }
}
