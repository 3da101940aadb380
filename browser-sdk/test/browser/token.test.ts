import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { launchBrowser } from '../support/browser.ts';
import { NodeProcess } from '../support/node-process.ts';

let browser: Browser;
let node: NodeProcess;

beforeAll(async () => {
  const started = NodeProcess.start('topgun.auth.tokens = ["open sesame, please"]');
  [browser, node] = await Promise.all([launchBrowser(), started]);
});

afterAll(async () => {
  await browser?.close();
  await node?.remove();
});

it('a person who is asked for a token gets in with it, and stays in', async () => {
  const page = await browser.newPage();
  await page.goto(node.url);
  await page.getByTestId('token').fill('open sesame, please');
  await page.getByTestId('token-save').click();
  const live = page.getByTestId('connection').filter({ hasText: 'Live' });
  await live.waitFor();
  await page.reload();
  await live.waitFor();
});

it('an address with a token that is not escaped has the person asked for another', async () => {
  const page = await browser.newPage();
  await page.goto(`${node.url}/#token=50%off`);
  await page.getByTestId('token').waitFor();
  expect(new URL(page.url()).hash).toBe('');
});

it('an address can bring the token, and loses it', async () => {
  const page = await browser.newPage();
  await page.goto(`${node.url}/#token=open%20sesame,%20please`);
  await page.getByTestId('connection').filter({ hasText: 'Live' }).waitFor();
  expect(new URL(page.url()).hash).toBe('');
});
