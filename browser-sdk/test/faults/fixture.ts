import { type Live, type LiveMap, TopGunClient, type Write } from '../../src/index.ts';
import { Watermarks } from './watermarks.ts';
import { type Card, type Entries, mapOf, nameOf, type Op, type View } from './workload.ts';

/** What a tab shows. */
export interface Sight {
  /** All is synced, and nothing waits to be sent. */
  readonly isAtRest: boolean;
  readonly views: readonly { view: View; entries: Entries; told: Entries; size: number }[];
}

declare global {
  var tab: Tab;
  /** It is offline at first. */
  function openTab(url: string, clockAheadMs: number, views: readonly View[]): void;
  /** Given by who drives the page. */
  function complain(text: string): Promise<void>;
}

/** A connection that can lose what it carries one way, as one that is about to break. */
class Breakable extends WebSocket {
  static last: Breakable | undefined;
  loses: 'in' | 'out' | undefined;

  constructor(url: string, protocols: string[]) {
    super(url, protocols);
    Breakable.last = this;
    this.addEventListener('message', (event) => {
      if (this.loses === 'in') event.stopImmediatePropagation();
    });
  }

  override send(data: Uint8Array<ArrayBuffer>): void {
    if (this.loses !== 'out') super.send(data);
  }
}

interface Shown {
  readonly view: View;
  readonly live: Live<unknown>;
  /** What an application would have that only listens. */
  readonly told: Map<string, unknown>;
  readonly end: () => void;
}

/** An application in a page, which complains of what it is shown wrongly. */
class Tab {
  readonly client: TopGunClient;
  readonly #shown: Map<string, Shown> = new Map();

  constructor(url: string, clockAheadMs: number) {
    const now = (): number => Date.now() + clockAheadMs;
    this.client = new TopGunClient({ url, now, ack: 'replicated', WebSocket: Breakable });
    this.client.connection.pause();
    this.client.outbox.onRejected(({ item, rejection }) => {
      void complain(`refused: ${item.map} ${item.key}: ${rejection.code}`);
    });
  }

  /** Opens a view, or releases it if it is open. */
  toggle(view: View): void {
    const name = nameOf(view);
    const shown = this.#shown.get(name);
    if (shown === undefined) {
      this.#shown.set(name, this.#show(view));
      return;
    }
    this.#shown.delete(name);
    shown.end();
    this.client.release(shown.live.name);
  }

  /** Resolves when the browser has kept them. Gives of each whether it was made: only a member that is shown is removed. */
  async write(ops: readonly Op[]): Promise<boolean[]> {
    const results = await Promise.all(ops.map(async (op) => await this.#write(op)?.local));
    for (const result of results) if (result?.ok === false) void complain(result.text);
    return results.map((result) => result?.ok === true);
  }

  /** The client goes on at another node. */
  breakConnection(loses: 'in' | 'out', afterMs: number): void {
    const socket = Breakable.last;
    if (socket === undefined || socket.loses !== undefined) return;
    socket.loses = loses;
    setTimeout(() => socket.close(), afterMs);
  }

  /** The sets, of a map that stays open from then on until `done`. */
  async openTags(): Promise<{ read(): Entries; done(): void }> {
    const tags = this.client.getORMap('tags');
    const end = tags.subscribe(() => {});
    await tags.loaded;
    return {
      read: () => Object.fromEntries(tags.entries()),
      done: () => {
        end();
        this.client.release(tags.name);
      },
    };
  }

  look(): Sight {
    const shown = [...this.#shown.values()];
    const areSynced = shown.every(({ live }) => live.status === 'synced');
    return {
      isAtRest: areSynced && this.client.outbox.size === 0,
      views: shown.map(({ view, live, told }) => ({
        view,
        entries: Object.fromEntries(live.entries()),
        told: Object.fromEntries(told),
        size: live.size,
      })),
    };
  }

  #show(view: View): Shown {
    const live = this.#open(view);
    const told = new Map(live.entries());
    const watermarks = new Watermarks(view);
    const end = live.subscribe(({ changes, status }) => {
      for (const { key, value } of changes) {
        if (value === undefined) told.delete(key);
        else told.set(key, value);
      }
      // While it is loaded, what is pending may show before what lies under it.
      for (const { key, value } of status === 'loading' ? [] : changes) {
        for (const less of watermarks.see(key, value)) {
          void complain(`backwards: ${nameOf(view)}, ${status}: ${less}`);
        }
      }
    });
    return { view, live, told, end };
  }

  #open({ map, list }: View): Live<unknown> {
    if (map === 'tags') return this.client.getORMap(map);
    if (map === 'counts') return this.client.getCounters(map);
    return this.client.getMap<Card>(map, list === undefined ? {} : { where: { list } });
  }

  /** By a view that is open, else by one that is opened just for that. */
  #write(op: Op): Write | undefined {
    const map = mapOf(op);
    const shown = [...this.#shown.values()].find(({ view }) => view.map === map);
    const live = shown?.live ?? this.#open({ map });
    try {
      return this.#apply(op, live as LiveMap<Card>);
    } finally {
      if (shown === undefined) this.client.release(live.name);
    }
  }

  #apply(op: Op, cards: LiveMap<Card>): Write | undefined {
    switch (op.type) {
      case 'set':
      case 'update':
        return cards[op.type](op.key, op.card);
      case 'delete':
        return cards.delete(op.key);
      case 'add':
        return this.client.getORMap('tags').add(op.key, op.member);
      case 'remove': {
        const tags = this.client.getORMap('tags');
        return tags.get(op.key).includes(op.member) ? tags.remove(op.key, op.member) : undefined;
      }
      case 'count':
        return this.client.getCounters('counts').add(op.key, op.by);
    }
  }
}

globalThis.openTab = (url, clockAheadMs, views) => {
  globalThis.tab = new Tab(url, clockAheadMs);
  for (const view of views) tab.toggle(view);
};
