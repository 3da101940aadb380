import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { type Browser, type BrowserContext, chromium, firefox } from 'playwright-core';
import { build } from 'vite';
import { launchWebKit } from './webkit.ts';

const FIXTURE = fileURLToPath(new URL('../browser/fixture.ts', import.meta.url));
const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
  // Else each new context renders two pages for its address bar, and takes twice the processor time.
  '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess' +
    // The flag takes the place of Playwright's: of that, what would hold clicks back or ask the network.
    ',PaintHolding,HttpsUpgrades,Translate,MediaRouter,OptimizationHints,NetworkTimeServiceQuerying',
];
const CHROMIUM = {
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: FLAGS,
  // As people have it: a page that is left may be kept, with all that it holds.
  ignoreDefaultArgs: ['--disable-back-forward-cache'],
};

/**
 * Chromium, or the one whose executable is told. Of Playwright 1.65 and 1.66 Firefox would be asked for what even its version 157 does
 * not know.
 */
export async function launchBrowser(): Promise<Browser> {
  const { FIREFOX, WEBKIT_DRIVER } = process.env;
  if (WEBKIT_DRIVER !== undefined) return await launchWebKit(WEBKIT_DRIVER);
  if (FIREFOX !== undefined) {
    return await firefox.launch({ channel: 'moz-firefox', executablePath: FIREFOX });
  }
  return await chromium.launch(CHROMIUM);
}

/** Chromium with a profile on disk: without one it keeps its databases in memory. */
export async function launchProfile(directory: string): Promise<BrowserContext> {
  return await chromium.launchPersistentContext(directory, CHROMIUM);
}

/** The SDK and the fixture as one script. */
export async function bundleFixture(input: string = FIXTURE): Promise<string> {
  const result = await build({
    configFile: false,
    logLevel: 'warn',
    build: {
      write: false,
      minify: false,
      target: 'es2022',
      rollupOptions: { input },
    },
  });
  const [output] = Array.isArray(result) ? result : [result];
  if (output === undefined || !('output' in output)) throw new Error('nothing was built');
  return output.output[0].code;
}

/** A site on this machine whose only page runs a script. */
export async function serve(script: string): Promise<Site> {
  const server = createServer((request, response) => {
    const isScript = request.url === '/script.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(
      isScript
        ? script
        : '<!doctype html><title>t</title><script type=module src=/script.js></script>',
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return new Site(server);
}

export class Site {
  readonly #server: Server;

  constructor(server: Server) {
    this.#server = server;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
