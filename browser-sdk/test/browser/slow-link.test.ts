import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { relay } from '../../scripts/relay.mjs';
import { TopGunClient } from '../../src/index.ts';
import { bundleFixture, launchBrowser, type Site, serve } from '../support/browser.ts';
import { NodeProcess } from '../support/node-process.ts';
import type {} from './fixture.ts';

const NOTES = Array.from({ length: 2_000 }, (_, i) => ''.padEnd(1_000, `note ${i}, `));
const NOTES_BYTES = NOTES.join('').length;

let browser: Browser;
let site: Site;

beforeAll(async () => {
  site = await serve(await bundleFixture());
  browser = await launchBrowser();
});

afterAll(async () => {
  await browser?.close();
  await site?.stop();
});

async function nodeWithNotes(config: string): Promise<NodeProcess> {
  const node = await NodeProcess.start(
    `topgun.http.allowed-origins = ["${new URL(site.url).origin}"]\n${config}`,
  );
  onTestFinished(() => node.remove());
  const client = new TopGunClient({ url: node.url, WebSocket, storage: 'memory' });
  await Promise.all(NOTES.map((note, i) => client.getMap('notes').set(`${i}`, note).server));
  await client.close();
  return node;
}

/** Has a page get all notes at its first attempt; gives the bytes that it took. */
async function load(node: NodeProcess, inflates: boolean): Promise<number> {
  const link = await relay(node.url, 20_000, 100);
  const context = await browser.newContext();
  const page = await context.newPage();
  await page.goto(site.url);
  await page.waitForFunction(() => 'fixture' in globalThis);
  if (!inflates)
    await page.evaluate(() => Reflect.deleteProperty(globalThis, 'DecompressionStream'));
  const notes = await page.evaluate(async (url) => {
    const map = new fixture.TopGunClient({ url, storage: 'memory' }).getMap<string>('notes');
    await map.synced;
    return Array.from({ length: map.size }, (_, i) => map.get(`${i}`));
  }, link.url);
  await context.close();
  expect(notes).toEqual(NOTES);
  expect(link.connections).toBe(1);
  return link.bytes;
}

it('a page behind a slow link gets a map compressed, if it can inflate', async () => {
  const node = await nodeWithNotes('');
  expect(await load(node, true)).toBeLessThan(NOTES_BYTES / 2);
  expect(await load(node, false)).toBeGreaterThan(NOTES_BYTES);
});

it('a node that is told so compresses nothing', async () => {
  const node = await nodeWithNotes('topgun.session.compression = off');
  expect(await load(node, true)).toBeGreaterThan(NOTES_BYTES);
});
