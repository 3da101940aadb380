import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { launchBrowser } from '../support/browser.ts';
import { NodeProcess } from '../support/node-process.ts';

const PACKAGE = fileURLToPath(new URL('../../', import.meta.url));
/** Below the package, so that its own name and its dependencies are found from there. */
const APP = `${PACKAGE}target/guide/`;
const ADDRESS = '127.0.0.1:8080';

/** What `npm create vite` makes besides. */
const TEMPLATE = {
  'index.html': '<div id="root"></div><script type="module" src="/src/main.tsx"></script>',
  'src/main.tsx': `
    import { StrictMode } from 'react';
    import { createRoot } from 'react-dom/client';
    import App from './App.tsx';
    createRoot(document.getElementById('root')!).render(<StrictMode><App /></StrictMode>);`,
  'tsconfig.json': JSON.stringify({
    compilerOptions: {
      target: 'es2023',
      lib: ['ES2023', 'DOM', 'DOM.Iterable'],
      module: 'esnext',
      moduleResolution: 'bundler',
      types: ['vite/client'],
      jsx: 'react-jsx',
      strict: true,
      verbatimModuleSyntax: true,
      allowImportingTsExtensions: true,
      noEmit: true,
    },
  }),
};

let browser: Browser;
let node: NodeProcess;
let server: ViteDevServer;

beforeAll(async () => {
  [browser, node] = await Promise.all([launchBrowser(), NodeProcess.start()]);
  rmSync(APP, { recursive: true, force: true });
  const guide = readFileSync(`${PACKAGE}README.md`, 'utf8');
  const printed = [...guide.matchAll(/```tsx?\n\/\/ (\S+)\n([\s\S]*?)```/g)];
  expect(printed.map(([, name]) => name)).toEqual(['vite.config.ts', 'src/grid.ts', 'src/App.tsx']);
  expect(guide).toContain(ADDRESS);
  const files = { ...TEMPLATE, ...Object.fromEntries(printed.map(([, ...file]) => file)) };
  for (const [name, text] of Object.entries<string>(files)) {
    mkdirSync(dirname(APP + name), { recursive: true });
    writeFileSync(APP + name, text.replace(ADDRESS, `127.0.0.1:${node.port}`));
  }
  server = await createServer({
    root: APP,
    configFile: `${APP}vite.config.ts`,
    cacheDir: `${APP}cache`,
    logLevel: 'warn',
    server: { host: '127.0.0.1', port: 0 },
  });
  await server.listen();
});

afterAll(async () => {
  await server?.close();
  await browser?.close();
  await node?.remove();
});

async function open(): Promise<Page> {
  const page = await (await browser.newContext()).newPage();
  await page.goto(server.resolvedUrls?.local[0] ?? '');
  await page.getByText('live, 0 unsent').waitFor();
  return page;
}

async function add(page: Page, todo: string): Promise<void> {
  await page.getByPlaceholder('What to do').fill(todo);
  await page.keyboard.press('Enter');
}

it('the app of the guide compiles', async () => {
  const tsc = promisify(execFile)(`${PACKAGE}node_modules/.bin/tsc`, ['-p', APP]);
  await tsc.catch(({ message, stdout }) => expect.unreachable(`${message}${stdout}`));
});

it('the app of the guide shows two people what the other one does', async () => {
  const [ada, bob] = [await open(), await open()];
  await add(ada, 'Buy milk');
  await bob.getByLabel('Buy milk').check();
  await expect.poll(() => ada.getByLabel('Buy milk').isChecked()).toBe(true);
});

it('the app of the guide keeps its client when a module is replaced', async () => {
  const page = await open();
  await add(page, 'Buy bread');
  await page.getByLabel('Buy bread').waitFor();
  const sockets: string[] = [];
  page.on('websocket', (socket) => sockets.push(socket.url()));
  const grid = readFileSync(`${APP}src/grid.ts`, 'utf8');
  writeFileSync(`${APP}src/grid.ts`, grid.replace("('todos')", "('others')"));
  await page.getByLabel('Buy bread').waitFor({ state: 'detached' });
  await page.getByText('live, 0 unsent').waitFor();
  expect(sockets).toEqual([]);
});
