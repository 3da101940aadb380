import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { TopGunClient } from '../../src/index.ts';
import { bundleFixture, launchBrowser, type Site, serve } from '../support/browser.ts';
import { freePort } from '../support/free-port.ts';
import { mulberry32 } from '../support/mulberry32.ts';
import { NodeProcess } from '../support/node-process.ts';
import { differences, type Grid, History } from './history.ts';
import { Person, type Stage } from './person.ts';
import { CROWD, LASTING, LISTS } from './workload.ts';

/*
 * Two browsers with two tabs each at three nodes that fail in turn: docs/reliability.md. The seed gives what each tab does and which node
 * fails, not how these interleave.
 */

const MINUTES = Number(process.env.TOPGUN_FAULTS_MINUTES ?? 1.5);
const SEED = Number(process.env.TOPGUN_FAULTS_SEED ?? Date.now() % 2 ** 31);
/** A tab looks once a minute for what another one has left, and may then show a write for 20 s where it is not. */
const AT_REST_WITHIN_MS = 100_000;

/** Not none: of two tabs that save one partition at the same moment, the later one may not have heard of the other's last write. */
const lacksMax = (looks: number): number => 2 + looks / 100;

/** By browser: further than a node takes a stamp. */
const CLOCKS_AHEAD_MS = { a: -150_000, b: 150_000 };

/** Tabs are crashed and frozen by its protocol for debuggers. */
const IS_CHROMIUM = !process.env.FIREFOX && !process.env.WEBKIT_DRIVER;

const random = mulberry32(SEED);
let browser: Browser;
let site: Site;
let nodes: readonly NodeProcess[] = [];

beforeAll(async () => {
  site = await serve(await bundleFixture(fileURLToPath(new URL('fixture.ts', import.meta.url))));
  // With two replicas each node reads a third of the partitions from others. With small bounds loads take chunks, and changes are let go.
  const config = `
    topgun.cluster.replicas = 2
    topgun.session { chunk-bytes = 1 KiB, outbox-bytes-max = 1 KiB }
    topgun.http.allowed-origins = ["${new URL(site.url).origin}"]`;
  const ports = [await freePort(), await freePort(), await freePort()];
  const seeds = ports.map((port) => `127.0.0.1:${port}`).join();
  nodes = await Promise.all(
    ports.map((port) => NodeProcess.start(config, ['--cluster-port', `${port}`, '--join', seeds])),
  );
  browser = await launchBrowser();
});

afterAll(async () => {
  await browser?.close();
  await Promise.all(nodes.map((node) => node.remove()));
  await site?.stop();
});

const nodeAt = (at: number): NodeProcess => nodes[at] as NodeProcess;

/** Resolves when it is healed. */
type Fault = (node: NodeProcess) => Promise<void>;

const FAULTS: Readonly<Record<string, Fault>> = {
  async kill(node) {
    await node.kill();
    await node.start();
  },
  async halt(node) {
    node.halt(true);
    await sleep(3_000);
    node.halt(false);
  },
  async wipe(node) {
    // So that it has what no other one has.
    const others = nodes.filter((it) => it !== node);
    for (const other of others) other.halt(true);
    await sleep(1_000);
    await node.wipe();
    for (const other of others) other.halt(false);
    await node.start();
  },
  none: () => sleep(3_000),
  async restart(node) {
    await node.stop();
    await node.start();
  },
};

async function withClient<T>({ url }: NodeProcess, use: (client: TopGunClient) => Promise<T>) {
  const client = new TopGunClient({ url, WebSocket, storage: 'memory', ack: 'replicated' });
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

async function readGrid(client: TopGunClient): Promise<Grid> {
  const maps = [client.getMap('cards'), client.getORMap('tags'), client.getCounters('counts')];
  await Promise.all(maps.map((map) => map.synced));
  return Object.fromEntries(maps.map((it) => [it.name, Object.fromEntries(it.entries())])) as Grid;
}

async function seat(stage: Stage): Promise<Person[]> {
  const people: Person[] = [];
  for (const [at, [name, clockAheadMs]] of Object.entries(CLOCKS_AHEAD_MS).entries()) {
    const context = await browser.newContext();
    const place = { context, url: nodeAt(at).url, clockAheadMs, members: new Set<string>() };
    for (const tab of [1, 2]) {
      people.push(await Person.sit(`${name}${tab}`, place, stage, random(2 ** 31)));
    }
  }
  return people;
}

/** Most times they stop soon behind its beginning: a new connection compares, and so hides what a tab would have kept for good. */
async function workThrough(fault: () => Promise<void>, people: readonly Person[]): Promise<void> {
  let isOver = false;
  const direct = async (): Promise<void> => {
    await sleep(2_000);
    const healed = fault();
    const ending = (random(3) === 0 ? healed : Promise.resolve())
      .then(() => sleep(1_000 + random(1_000)))
      .finally(() => {
        isOver = true;
      });
    await Promise.all([healed, ending]);
  };
  await Promise.all([direct(), ...people.map((person) => person.work(() => isOver))]);
}

/** What is still wrong when the time for coming to rest is over. */
async function findings(node: NodeProcess, people: readonly Person[], history: History) {
  const endMs = Date.now() + AT_REST_WITHIN_MS;
  for (;;) {
    const grid = await withClient(node, readGrid);
    const found = history.judge(grid);
    for (const person of people) {
      found.push(
        ...Array.from(differences(await person.look(), grid), (it) => `${person.name}: ${it}`),
      );
    }
    if (found.length === 0 || Date.now() > endMs) return found;
    await sleep(500);
  }
}

it.runIf(IS_CHROMIUM)(
  'loses nothing that a browser has kept, and has all tabs end equal, whatever fails',
  {
    tags: 'slow',
    timeout: (MINUTES + 10) * 60_000,
  },
  async () => {
    await withClient(nodeAt(0), async (client) => {
      const cards = client.getMap('cards');
      await Promise.all(
        [...LASTING, ...CROWD].map(
          (key, i) => cards.set(key, { list: LISTS[i % LISTS.length] }).server,
        ),
      );
    });
    const stage: Stage = {
      pageUrl: site.url,
      history: new History(),
      adds: [],
      complaints: [],
      forgotten: [],
    };
    const people = await seat(stage);
    const endMs = Date.now() + MINUTES * 60_000;
    do {
      for (const [name, fault] of Object.entries(FAULTS)) {
        const at = random(nodes.length);
        await workThrough(() => fault(nodeAt(at)), people);
        const healedMs = Date.now();
        const found = await findings(nodeAt(at), people, stage.history);
        const round = `seed ${SEED}, ${stage.history.kept.size} writes kept, ${name} of node ${at}`;
        expect([...stage.complaints, ...found], round).toEqual([]);
        console.log(`${round}: equal after ${Date.now() - healedMs} ms`);
      }
    } while (Date.now() < endMs);
    const lacks = stage.forgotten.filter((names) => names.length > 0);
    const summary = `seed ${SEED}: ${lacks.length} of ${stage.forgotten.length} offline tabs lacked writes`;
    console.log(summary, lacks);
    expect(lacks.length, summary).toBeLessThanOrEqual(lacksMax(stage.forgotten.length));
  },
);
