import { spawn } from 'node:child_process';
import type { Browser } from 'playwright-core';
import { freePort } from './free-port.ts';
import { until } from './until.ts';

/*
 * Safari's engine, which Playwright has only as a build of its own: WebKitGTK by its WebDriver, with what the tests of the SDK ask of
 * Playwright's browser, contexts and pages.
 */

/** Starts the driver, on a screen that nobody sees. */
export async function launchWebKit(driver: string): Promise<Browser> {
  const port = await freePort();
  const address = `http://127.0.0.1:${port}`;
  const process_ = spawn('xvfb-run', ['-a', driver, `--port=${port}`], {
    stdio: 'ignore',
    detached: true,
  });
  await until('the driver answers', () =>
    ask(address, 'GET', '/status').then(
      () => true,
      () => false,
    ),
  );
  const browser = {
    newContext: async () => {
      const wanted = { alwaysMatch: { browserName: 'MiniBrowser' } };
      const { sessionId } = await ask(address, 'POST', '/session', { capabilities: wanted });
      return new Context(`${address}/session/${sessionId}`);
    },
    close: async () => process.kill(-(process_.pid as number)),
  };
  return browser as unknown as Browser;
}

// biome-ignore lint/suspicious/noExplicitAny: what the WebDriver protocol says of each command
type Answer = any;

async function ask(at: string, method: string, path: string, body?: object): Promise<Answer> {
  const text = body === undefined ? null : JSON.stringify(body);
  const response = await fetch(at + path, { method, body: text });
  const { value } = (await response.json()) as Answer;
  if (!response.ok) throw new Error(`${method} ${path}: ${value.error}: ${value.message}`);
  return value;
}

/** A session: a browser with storage of its own, in which one command runs at a time, in one of its windows. */
class Context {
  readonly #session: string;
  #last: Promise<unknown> = Promise.resolve();

  constructor(session: string) {
    this.#session = session;
  }

  async newPage(): Promise<Page> {
    const [first] = await this.in(undefined, 'GET', '/window/handles');
    const { handle } = await this.in(first, 'POST', '/window/new', { type: 'tab' });
    return new Page(this, handle);
  }

  in(window: string | undefined, method: string, path: string, body?: object): Promise<Answer> {
    const command = async (): Promise<Answer> => {
      if (window !== undefined) await ask(this.#session, 'POST', '/window', { handle: window });
      return await ask(this.#session, method, path, body);
    };
    const answer = this.#last.then(command);
    this.#last = answer.catch(() => {});
    return answer;
  }

  async close(): Promise<void> {
    await this.in(undefined, 'DELETE', '');
  }
}

class Page {
  readonly #context: Context;
  readonly #window: string;
  #calls = 0;
  /** Time goes on: nobody can stop it here. */
  readonly clock = { install: async () => {}, pauseAt: async () => {} };

  constructor(context: Context, window: string) {
    this.#context = context;
    this.#window = window;
  }

  async goto(url: string): Promise<void> {
    await this.#context.in(this.#window, 'POST', '/url', { url });
  }

  async reload(): Promise<void> {
    await this.#context.in(this.#window, 'POST', '/refresh', {});
  }

  async close(): Promise<void> {
    await this.#context.in(this.#window, 'DELETE', '/window');
  }

  /** Begins and looks whether it has ended, as other pages get no turn while a script runs. One that is reloaded gives nothing. */
  async evaluate(code: (arg: unknown) => unknown, arg: unknown = null): Promise<unknown> {
    const call = `call${this.#calls++}`;
    await this.#run(
      `const [call, arg] = arguments;
       window[call] = {};
       Promise.resolve(arg).then(${code}).then(
         (value) => { window[call] = { isDone: true, value }; },
         (error) => { window[call] = { isDone: true, error: String(error) }; });`,
      call,
      arg,
    );
    for (;;) {
      const { isDone, value, error } = await this.#run(
        'return window[arguments[0]] ?? { isDone: true }',
        call,
      );
      if (error) throw new Error(error);
      if (isDone) return value ?? undefined;
    }
  }

  async waitForFunction(code: () => unknown): Promise<void> {
    await until(`${code}`, async () => Boolean(await this.#run(`return (${code})()`)));
  }

  /** The only event that is asked for: the page is loaded anew. */
  async waitForEvent(_load: 'load'): Promise<void> {
    await this.#run('window.isOld = true');
    await this.waitForFunction(() => !('isOld' in window) && document.readyState === 'complete');
  }

  #run(script: string, ...args: unknown[]): Promise<Answer> {
    return this.#context.in(this.#window, 'POST', '/execute/sync', { script, args });
  }
}
