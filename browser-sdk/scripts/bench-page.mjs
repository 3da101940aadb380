// How long a browser that has nothing takes to show every city of a running node, synced and in order; in turns
// with one that cannot inflate, and if so told over a link:
// npm run bench:page [-- --url http://127.0.0.1:8080/ --rounds 5 --mbit 10 --round-trip-ms 50]
import { createHash } from 'node:crypto';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { relay } from './relay.mjs';

const { values } = parseArgs({
  options: {
    url: { type: 'string', default: 'http://127.0.0.1:8080/' },
    rounds: { type: 'string', default: '5' },
    mbit: { type: 'string' },
    'round-trip-ms': { type: 'string', default: '50' },
  },
});

/** Runs in the page. Times are from the start of the navigation. */
function watch() {
  window.seen = {};
  const look = () => {
    const row = document.querySelector('#canvas .row:not([hidden]) [data-field=name]');
    if (row?.textContent) window.seen.firstMs ??= performance.now();
    const count = document.querySelector('#cities-count')?.textContent ?? '';
    if (row?.textContent && count.endsWith('complete')) window.seen.allMs = performance.now();
    else requestAnimationFrame(look);
  };
  requestAnimationFrame(look);
}

async function round(browser, inflates) {
  const link = values.mbit
    ? await relay(values.url, 1_000 * values.mbit, Number(values['round-trip-ms']))
    : { url: values.url };
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  const page = await context.newPage();
  await page.addInitScript(watch);
  if (!inflates) await page.addInitScript(() => delete window.DecompressionStream);
  await page.goto(link.url, { waitUntil: 'commit' });
  await page.waitForFunction(() => window.seen?.allMs !== undefined, null, { timeout: 120_000 });
  const result = await page.evaluate(() => ({
    firstMs: Math.round(window.seen.firstMs),
    allMs: Math.round(window.seen.allMs),
    rows: window.topgun.getMap('cities').size,
    heapMb: Math.round(performance.memory.usedJSHeapSize / 2 ** 20),
  }));
  const rows = await page.evaluate(() =>
    [...window.topgun.getMap('cities').entries()]
      .map((row) => JSON.stringify(row))
      .sort()
      .join(),
  );
  await context.close();
  const digest = createHash('sha256').update(rows).digest('hex').slice(0, 16);
  return { inflates, ...result, bytes: link.bytes, digest };
}

/** The median, and the range. */
function spread(numbers, digits = 0) {
  const sorted = numbers.toSorted((a, b) => a - b).map((one) => one.toFixed(digits));
  return `${sorted[sorted.length >> 1]} (${sorted[0]}-${sorted.at(-1)})`;
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--no-first-run',
  ],
});
try {
  const results = [];
  for (let i = 0; i < Number(values.rounds); i++) {
    for (const inflates of i % 2 === 0 ? [true, false] : [false, true]) {
      results.push(await round(browser, inflates));
      console.log(JSON.stringify(results.at(-1)));
    }
  }
  if (results.some(({ digest }) => digest !== results[0].digest))
    throw new Error('The pages had not the same rows');
  const plain = results.filter(({ inflates }) => !inflates);
  for (const figure of ['allMs', 'firstMs', ...(values.mbit ? ['bytes'] : [])]) {
    const own = results.filter(({ inflates }) => inflates).map((result) => result[figure]);
    const ratios = own.map((one, i) => one / plain[i][figure]);
    console.log(`${figure}: ${spread(own)}, ${spread(ratios, 2)} of that without compression`);
  }
} finally {
  await browser.close();
}
