import { setTimeout as sleep } from 'node:timers/promises';
import type { BrowserContext, Page } from 'playwright-core';
import { mulberry32 } from '../support/mulberry32.ts';
import type { Sight } from './fixture.ts';
import { DOUBTFUL, type History } from './history.ts';
import { CROWD, KEYS, LASTING, LISTS, type Op, VIEWS } from './workload.ts';

/** Members are removed soon, or never. */
const REMOVED_AMONG_LAST = 12;
/** The tab that has a write may be frozen for 3 s, and what a page has left is looked for again after one. */
const RECALLED_WITHIN_MS = 6_000;

/** What all tabs of a run share. */
export interface Stage {
  readonly pageUrl: string;
  readonly history: History;
  /** The members that anybody was asked to add, the oldest first. */
  readonly adds: Extract<Op, { member: string }>[];
  /** What pages were shown wrongly, or have thrown. */
  readonly complaints: string[];
  /** Of each time that a tab went offline or was loaded so, what it lacked of its browser's writes. */
  readonly forgotten: string[][];
}

/** A browser, the node that its pages name, and by how much its clock is wrong. */
export interface Place {
  readonly context: BrowserContext;
  readonly url: string;
  readonly clockAheadMs: number;
  /** What its tabs have added to sets and were told is kept, by key and member. */
  readonly members: Set<string>;
}

/** Somebody at one tab of a browser, who writes, opens and closes views, goes offline, and loses the page in every way. */
export class Person {
  readonly name: string;
  readonly #place: Place;
  readonly #stage: Stage;
  readonly #random: (bound: number) => number;
  #page: Page;
  #number = 0;

  /** Each with how often it is taken in a thousand. */
  readonly #steps: readonly (readonly [number, () => Promise<unknown>])[] = [
    [780, () => this.#write()],
    [90, () => this.#page.evaluate((view) => tab.toggle(view), this.#pick(VIEWS))],
    [45, () => this.#breakConnection()],
    [15, () => this.#goOffline()],
    [40, () => this.#goOnline()],
    [14, () => this.#losePage(() => this.#page.reload())],
    [6, () => this.#losePage(() => this.#replacePage())],
    [6, () => this.#losePage(() => this.#crash())],
    [3, () => this.#freeze()],
    [1, () => this.#debug()],
  ];

  private constructor(name: string, place: Place, page: Page, stage: Stage, seed: number) {
    this.name = name;
    this.#place = place;
    this.#page = page;
    this.#stage = stage;
    this.#random = mulberry32(seed);
  }

  /** Its browser has had contact with a node by then: before that it cannot know the time. */
  static async sit(name: string, place: Place, stage: Stage, seed: number): Promise<Person> {
    const person = new Person(name, place, await place.context.newPage(), stage, seed);
    await person.#visit();
    await person.#begin();
    await person.#goOnline();
    await person.#page.waitForFunction(() => tab.client.connection.state === 'live');
    return person;
  }

  /** Leaves its tab online. */
  async work(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      let dice = this.#random(1_000);
      for (const [weight, step] of this.#steps) {
        if (dice >= 0 && dice < weight) await step();
        dice -= weight;
      }
      await sleep(this.#random(60));
    }
    await this.#goOnline();
  }

  async look(): Promise<Sight> {
    return await this.#page.evaluate(() => tab.look());
  }

  async #goOnline(): Promise<void> {
    await this.#page.evaluate(() => tab.client.connection.resume());
  }

  async #goOffline(): Promise<void> {
    await this.#page.evaluate(() => tab.client.connection.pause());
    await this.#recall([...this.#place.members]);
  }

  /** Without a network it is to show what its browser has written. */
  async #recall(members: readonly string[]): Promise<void> {
    const tags = await this.#page.evaluateHandle(() => tab.openTags());
    const look = async (): Promise<string[]> =>
      this.#stage.history
        .lacking(members, await tags.evaluate((it) => it.read()))
        .filter((name) => this.#place.members.has(name));
    const endMs = Date.now() + RECALLED_WITHIN_MS;
    while ((await look()).length > 0 && Date.now() < endMs) await sleep(50);
    const forgotten = await look();
    this.#stage.forgotten.push(forgotten.map((name) => `${this.name}: ${name}`));
    // Each counts once.
    for (const name of forgotten) this.#place.members.delete(name);
    await tags.evaluate((it) => it.done());
  }

  async #visit(): Promise<void> {
    const complain = (text: string): void =>
      void this.#stage.complaints.push(`${this.name}: ${text}`);
    await this.#page.exposeFunction('complain', complain);
    this.#page.on('pageerror', (error) => complain(`thrown: ${error.stack}`));
    await this.#page.goto(this.#stage.pageUrl);
  }

  async #begin(): Promise<void> {
    const views = VIEWS.filter(() => this.#random(3) > 0);
    const { url, clockAheadMs } = this.#place;
    const members = [...this.#place.members];
    await this.#page.evaluate((it) => openTab(...it), [url, clockAheadMs, views] as const);
    await this.#recall(members);
    if (this.#random(3) > 0) await this.#goOnline();
  }

  async #write(): Promise<void> {
    const ops = this.#ask(1);
    const made = await this.#page.evaluate((it) => tab.write(it), ops);
    for (const op of ops.filter((_, i) => made[i])) {
      this.#stage.history.kept.note(op);
      if (op.type === 'add') this.#place.members.add(`${op.key} ${op.member}`);
    }
  }

  async #breakConnection(): Promise<void> {
    const how = [this.#pick(['in', 'out'] as const), this.#random(400)] as const;
    await this.#page.evaluate((it) => tab.breakConnection(...it), how);
  }

  /** While writes are on their way to the storage. */
  async #losePage(how: () => Promise<unknown>): Promise<void> {
    await this.#page.evaluate((it) => void tab.write(it), this.#ask(DOUBTFUL));
    await how();
    await this.#begin();
  }

  async #replacePage(): Promise<void> {
    await this.#page.close();
    this.#page = await this.#place.context.newPage();
    await this.#visit();
  }

  async #crash(): Promise<void> {
    const session = await this.#place.context.newCDPSession(this.#page);
    const crashed = this.#page.waitForEvent('crash');
    session.send('Page.crash').catch(() => {}); // it is never answered
    await crashed;
    await this.#replacePage();
  }

  /** As a browser does to a tab in the background. */
  async #freeze(): Promise<void> {
    const session = await this.#place.context.newCDPSession(this.#page);
    await session.send('Page.setWebLifecycleState', { state: 'frozen' });
    await sleep(this.#random(3_000));
    await session.send('Page.setWebLifecycleState', { state: 'active' });
    await session.detach();
  }

  /** Meanwhile the page loses what other tabs say: what was written until then a tab may lack while it is offline. */
  async #debug(): Promise<void> {
    const session = await this.#place.context.newCDPSession(this.#page);
    await session.send('Debugger.enable');
    await session.send('Debugger.pause');
    await sleep(this.#random(3_000));
    await session.detach();
    this.#place.members.clear();
  }

  #ask(by: number): Op[] {
    const ops = Array.from({ length: 1 + this.#random(3) }, () => this.#op(by));
    for (const op of ops) {
      this.#stage.history.asked.note(op);
      if (op.type === 'add') this.#stage.adds.push(op);
    }
    return ops;
  }

  #op(by: number): Op {
    const number = ++this.#number;
    const key = this.#pick(KEYS);
    const list = this.#pick(LISTS);
    const add = { type: 'add', key, member: `${this.name}-${number}` } as const;
    return this.#pick<Op>([
      { type: 'update', key: this.#pick(LASTING), card: { [this.name]: number } },
      { type: 'update', key: this.#pick(LASTING), card: { [this.name]: number, list } },
      { type: 'set', key, card: { [this.name]: number, list } },
      { type: 'update', key, card: this.#pick([{ list }, { [this.name]: number }]) },
      this.#pick<Op>([{ type: 'delete', key }, add]),
      { ...this.#pick([add, ...this.#stage.adds.slice(-REMOVED_AMONG_LAST)]), type: 'remove' },
      { type: 'update', key: this.#pick(CROWD), card: { list } },
      // Beside another one that was lost it would not show if a doubtful one counted twice.
      { type: 'count', key: by === DOUBTFUL ? this.#pick([key, add.member]) : key, by },
    ]);
  }

  #pick<T>(among: readonly T[]): T {
    return among[this.#random(among.length)] as T;
  }
}
