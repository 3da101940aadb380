/** @module-tag slow */

import { randomBytes } from 'node:crypto';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { relay } from '../../scripts/relay.mjs';
import { TopGunClient } from '../../src/index.ts';
import { bundleFixture, launchBrowser, type Site, serve } from '../support/browser.ts';
import { NodeProcess } from '../support/node-process.ts';
import { until } from '../support/until.ts';
import type {} from './fixture.ts';

const NOTES = Array.from({ length: 2_000 }, (_, i) => ''.padEnd(1_000, `note ${i}, `));
const NOTES_BYTES = NOTES.join('').length;

let browser: Browser;
let site: Site;
let node: NodeProcess;
const nodes: NodeProcess[] = [];

beforeAll(async () => {
  site = await serve(await bundleFixture());
  browser = await launchBrowser();
  node = await nodeWithNotes('');
});

afterAll(async () => {
  await browser?.close();
  await site?.stop();
  await Promise.all(nodes.map((one) => one.remove()));
});

async function nodeWithNotes(config: string): Promise<NodeProcess> {
  const node = await NodeProcess.start(
    `topgun.http.allowed-origins = ["${new URL(site.url).origin}"]\n${config}`,
  );
  nodes.push(node);
  const client = new TopGunClient({ url: node.url, WebSocket, storage: 'memory' });
  await Promise.all(NOTES.map((note, i) => client.getMap('notes').set(`${i}`, note).server));
  await client.close();
  return node;
}

async function openPage(): Promise<Page> {
  const context = await browser.newContext();
  onTestFinished(() => context.close());
  const page = await context.newPage();
  await page.goto(site.url);
  await page.waitForFunction(() => 'fixture' in globalThis);
  return page;
}

/** Has a page get all notes at its first attempt; gives the bytes that it took. */
async function load(node: NodeProcess, inflates: boolean): Promise<number> {
  const link = await relay(node.url, 20_000, 100);
  const page = await openPage();
  if (!inflates)
    await page.evaluate(() => Reflect.deleteProperty(globalThis, 'DecompressionStream'));
  const notes = await page.evaluate(async (url) => {
    const map = new fixture.TopGunClient({ url, storage: 'memory' }).getMap<string>('notes');
    await map.synced;
    return Array.from({ length: map.size }, (_, i) => map.get(`${i}`));
  }, link.url);
  expect(notes).toEqual(NOTES);
  expect(link.connections).toBe(1);
  return link.bytes;
}

it('a page behind a slow link gets a map compressed, if it can inflate', async () => {
  expect(await load(node, true)).toBeLessThan(NOTES_BYTES / 2);
  expect(await load(node, false)).toBeGreaterThan(NOTES_BYTES);
});

it('a page whose link is outrun gets the last of an entry without all that was before', async () => {
  const [versions, bytes] = [40, 50_000];
  const link = await relay(node.url, 500, 100);
  const page = await openPage();
  const client = new TopGunClient({ url: node.url, WebSocket, storage: 'memory' });
  onTestFinished(() => client.close());
  const camera = client.getMap('camera');
  const seen = page.evaluate(async (url) => {
    const map = new fixture.TopGunClient({ url, storage: 'memory' }).getMap('camera');
    await map.synced;
    map.set('watched', true);
    await new Promise((ended) => map.subscribe(() => map.get('picture') === 'end' && ended(true)));
  }, link.url);
  await until('the page watches', () => camera.has('watched'));

  for (let i = 0; i < versions; i++) {
    await camera.set('picture', new Uint8Array(randomBytes(bytes))).server;
  }
  camera.set('picture', 'end');

  await seen;
  expect(link.bytes).toBeLessThan(0.75 * versions * bytes);
  expect(link.connections).toBe(1);
});

it('a node that is told so compresses nothing', async () => {
  const node = await nodeWithNotes('topgun.session.compression = off');
  expect(await load(node, true)).toBeGreaterThan(NOTES_BYTES);
});
