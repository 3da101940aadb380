import type {
  Client,
  ClientOptions,
  Connection,
  LiveCounters,
  LiveMap,
  LiveOrMap,
  MapOptions,
  Outbox,
  OutboxItem,
  RejectedWrite,
} from './api.ts';
import { Checkpoints } from './checkpoints.ts';
import { HybridClock } from './clock.ts';
import { ConnectionView } from './connection-view.ts';
import { TopGunError } from './error.ts';
import { keepOffset, keptOffsetMs } from './kept-offset.ts';
import { DEFAULT_LIMITS, type Limits } from './limits.ts';
import { Link } from './link.ts';
import { Listeners } from './listeners.ts';
import { liveCounters } from './live-counters.ts';
import { liveMap } from './live-map.ts';
import { liveOrMap } from './live-or-map.ts';
import {
  type Hello,
  type Level,
  type Message,
  PROTOCOL_VERSION,
  type Unknown,
  type Welcome,
} from './message.ts';
import { Notices } from './notices.ts';
import { OpenMaps } from './open-maps.ts';
import { ackLevel, LEVELS, newWriter, socketUrls, webSocketOf } from './options.ts';
import { OtherTabs } from './other-tabs.ts';
import { PARTITIONS } from './partition.ts';
import type { Replica } from './replica.ts';
import { selectionName } from './selection.ts';
import { Sender } from './sender.ts';
import { Storage } from './storage.ts';
import { Subscriptions } from './subscriptions.ts';
import { warn } from './warn.ts';
import { Writes } from './writes.ts';

const AGENT = 'topgun-client-js/0.1';
/** Soon after the start too: the page before may still be closing. */
const ADOPT_AFTER_MS = 1_000;
const ADOPT_EVERY_MS = 60_000;
/** By how much a clock may be behind before what it stamped is stamped again, which costs as much as writing it. */
const BEHIND_MS_MAX = 1_000;

/** A live, offline-first view of a grid's maps. Make one per page and keep it. */
export class TopGunClient implements Client {
  readonly outbox: Outbox;

  readonly #clock: HybridClock;
  readonly #link: Link;
  readonly #connection: ConnectionView;
  readonly #storage: Storage;
  readonly #notices: Notices;
  readonly #checkpoints: Checkpoints;
  readonly #subscriptions: Subscriptions;
  readonly #sender: Sender;
  readonly #otherTabs: OtherTabs;
  readonly #writes: Writes;
  readonly #maps: OpenMaps;
  readonly #outboxListeners: Listeners<Outbox> = new Listeners();
  readonly #rejectedListeners: Listeners<RejectedWrite> = new Listeners();
  readonly #ack: Level | undefined;
  #limits: Limits = DEFAULT_LIMITS;
  #adoptTimer: ReturnType<typeof setTimeout> | undefined;
  #adopted: Promise<void> = Promise.resolve();
  #closing: Promise<void> | undefined;
  #isForgetting = false;

  constructor(options: ClientOptions) {
    const urls = socketUrls(options);
    this.#ack = ackLevel(options);
    const now = options.now ?? Date.now;
    const storage = options.storage ?? 'auto';
    const databaseName = `topgun ${urls[0]} ${options.name ?? ''}`;
    this.#clock = new HybridClock(now, newWriter());
    if (storage === 'auto') {
      this.#clock.assume(keptOffsetMs(databaseName), (ms) => keepOffset(databaseName, ms));
    }
    this.#link = new Link(
      {
        urls,
        WebSocket: webSocketOf(options),
        hello: () => this.#hello(options),
        renewsToken: typeof options.token === 'function',
        now,
      },
      {
        // Of a live one they are told once it is ready for what they may do.
        onState: (state) => state === 'live' || this.#connection.changed(),
        onLive: (welcome, roundTripMs) => this.#goLive(welcome, roundTripMs),
        onMessages: (messages) => this.#handle(messages),
        onPong: (serverMs, roundTripMs) => {
          if (!this.#clock.correct(serverMs, roundTripMs)) return;
          this.#notices.review();
          this.#connection.changed();
        },
        onUnsend: () => {
          this.#subscriptions.goOffline();
          this.#sender.goOffline();
        },
        onError: (error) => this.#connection.fail(error),
      },
    );
    this.#storage = new Storage(
      storage,
      databaseName,
      this.#clock.writer,
      (highWaterMs) => this.#resumeClock(highWaterMs),
      (isLost) => (isLost ? this.#sender.keep() : this.#onForgotten()),
      (error) => this.#connection.failStorage(error),
    );
    this.#connection = new ConnectionView(this.#link, this.#clock, this.#storage);
    this.#notices = new Notices(
      () => this.#clock.nowMs(),
      () => this.#maps.all(),
      () => {
        this.#maps.releaseSent();
        this.#outboxListeners.tell(this.outbox);
      },
    );
    const send = (messages: readonly Message[]): void => this.#link.send(messages);
    const replicasOf = (map: string): readonly Replica[] => this.#maps.of(map);
    const limits = (): Limits => this.#limits;
    const rejected = (write: RejectedWrite): void => {
      const { item, rejection } = write;
      this.#rejectedListeners.tell(write);
      if (this.#rejectedListeners.size > 0 || rejection.code === 'FORGOTTEN') return;
      warn(`${item.map}/${item.key} is refused: ${rejection.code}: ${rejection.text}`);
    };
    const common = {
      clock: this.#clock,
      store: this.#storage.store,
      keepsCells: () => this.#storage.isLasting,
      limits,
      replicasOf,
      onError: (error?: TopGunError) => this.#connection.failStorage(error),
    };
    this.#checkpoints = new Checkpoints({
      ...common,
      replicas: () => this.#maps.all(),
      isLive: () => this.#link.state === 'live',
      onSaved: (ops) => this.#otherTabs.onSaved(ops),
    });
    this.#subscriptions = new Subscriptions(this.#clock, send);
    this.#otherTabs = new OtherTabs(common);
    this.#sender = new Sender({
      ...common,
      ack: this.#ack,
      otherTabs: this.#otherTabs,
      send,
      settled: (op) => this.#checkpoints.settle(op),
      recut: () => void this.#checkpoints.save(),
      rejected,
      changed: () => this.#notices.touchOutbox(),
      onError: (error) => this.#connection.failOutbox(error),
    });
    this.#writes = new Writes(this.#clock, this.#sender, limits, rejected);
    this.#maps = new OpenMaps({
      ...common,
      sender: this.#sender,
      writes: this.#writes,
      otherTabs: this.#otherTabs,
      subscriptions: this.#subscriptions,
      checkpoints: this.#checkpoints,
      adopted: () => this.#adopted,
      touched: (replica) => this.#notices.touch(replica),
    });
    this.outbox = this.#makeOutbox();
    this.#listenToPage('addEventListener');
    void this.#storage.store.then(() => {
      if (this.storage === 'indexeddb' && !this.#closing) {
        this.#otherTabs.open(databaseName);
      }
    });
    this.#adopt();
    this.#adoptIn(ADOPT_AFTER_MS);
    this.#link.dispatch('open');
  }

  get connection(): Connection {
    return this.#connection;
  }

  get storage(): Client['storage'] {
    return this.#storage.kind;
  }

  getMap<T>(map: string, { where }: MapOptions<T> = {}): LiveMap<T> {
    return this.#maps.open(
      where === undefined ? map : selectionName(map, where),
      'map',
      liveMap<T>,
    );
  }

  getORMap<T>(name: string): LiveOrMap<T> {
    return this.#maps.open(name, 'or-map', liveOrMap<T>);
  }

  getCounters(name: string): LiveCounters {
    return this.#maps.open(name, 'counters', liveCounters);
  }

  release(name: string): boolean {
    return this.#maps.release(name);
  }

  close(): Promise<void> {
    if (!this.#closing) {
      this.#closing = this.#close();
      // Only now: a listener of the connection may close, too.
      this.#link.dispatch('close');
    }
    return this.#closing;
  }

  async forget(): Promise<void> {
    this.#isForgetting = true;
    showNeverAgain();
    await this.close();
    try {
      await this.#storage.forget();
    } finally {
      // What is still pending is kept after all.
      this.#sender.close();
    }
  }

  #onForgotten(): void {
    showNeverAgain();
    this.#otherTabs.close(); // at once: the next person's client would be told what is not saved
    void this.close();
    const error = new TopGunError('FORGOTTEN', 'forget() was called');
    this.#sender.forget(error);
    if (this.#connection.error?.code !== error.code) this.#connection.fail(error);
  }

  async #close(): Promise<void> {
    const waiting = this.#writes.close();
    clearTimeout(this.#adoptTimer);
    this.#notices.close();
    await this.#storage.store;
    await waiting;
    await this.#sender.saved(true);
    this.#listenToPage('removeEventListener'); // no sooner: the page may go while writes wait for the store
    if (this.storage !== 'memory') showNeverAgain(); // it will not hear of a forget()
    this.#otherTabs.close();
    if (!this.#isForgetting) this.#sender.close();
    await this.#checkpoints.close();
    await this.#storage.close();
  }

  async #hello({ token: given }: ClientOptions): Promise<Hello> {
    const token = (typeof given === 'function' ? await given() : given) ?? null;
    if (token !== null && typeof token !== 'string') throw new TypeError('the token is no text');
    return {
      type: 'HELLO',
      minVersion: PROTOCOL_VERSION,
      maxVersion: PROTOCOL_VERSION,
      writer: this.#clock.writer,
      token,
      clockMs: this.#clock.nowMs(),
      agent: AGENT,
    };
  }

  /** Takes over the outboxes of tabs that are gone. One pass after the other: each passes over what another one has in hand. */
  #adopt(isAgain?: boolean): void {
    this.#adopted = this.#adopted.then(() =>
      this.#sender.bases.search(() =>
        this.#storage.adoptFrom((...from) => this.#sender.adopt(...from), isAgain),
      ),
    );
  }

  #adoptIn(ms: number): void {
    this.#adoptTimer = setTimeout(() => {
      // What it would not send is left to other tabs, but for what its own page had before a reload.
      const isResting = this.#link.state === 'paused' || this.#link.state === 'failed';
      const isFirst = ms === ADOPT_AFTER_MS;
      // Not again while much may still be sent: to read that takes long.
      if (!isResting || isFirst) this.#adopt(!isFirst);
      // Offline their outboxes may be large. A store that fails is told of by the pass before.
      if (this.#link.state === 'live') {
        this.#storage.store.then((store) => this.#otherTabs.review(store)).catch(() => {});
      }
      this.#adoptIn(Math.min(2 * ms, ADOPT_EVERY_MS));
    }, ms);
  }

  #goLive(welcome: Welcome, roundTripMs: number): void {
    if (welcome.partitions !== PARTITIONS) {
      this.#connection.fail(new TopGunError('VERSION', `${welcome.partitions} partitions`));
      this.#link.dispatch('pause');
      return;
    }
    this.#limits = { ...DEFAULT_LIMITS, ...welcome.limits };
    this.#correctClock(welcome.serverMs, roundTripMs);
    this.#connection.reached(welcome.nodeId);
    this.#subscriptions.goLive(this.#limits);
    this.#sender.goLive(welcome);
    this.#adopt();
    if (this.#ack && this.#ack > welcome.highestLevel) {
      // No error: the next node that joins may end it.
      warn(`writes wait: the server reaches ${LEVELS[welcome.highestLevel - 1]} only`);
    }
    this.#connection.changed();
  }

  /** What the page has written already must not lose against what earlier ones have stored. */
  #resumeClock(highWaterMs: number): void {
    // One more for pages that have gone on from there, and stored nothing but their writes.
    const lateMs = highWaterMs + 2 - this.#clock.lowWaterMs;
    // A time that has come may be of other tabs: the store of a prerendered page opens only once that is shown.
    const isOfOthers = lateMs > BEHIND_MS_MAX && highWaterMs < this.#clock.nowMs();
    if (lateMs > 0 && !isOfOthers) this.#sender.postdate(lateMs);
    this.#clock.resume(highWaterMs);
  }

  /** What was written before the first contact was stamped by a clock that may have been behind. */
  #correctClock(serverMs: number, roundTripMs: number): void {
    const beforeMs = this.#clock.nowMs();
    this.#clock.correct(serverMs, roundTripMs);
    const nowMs = this.#clock.nowMs();
    const lateMs = nowMs - Math.max(beforeMs, this.#clock.highWaterMs);
    if (this.#connection.nodeId === undefined && lateMs > BEHIND_MS_MAX)
      this.#sender.postdate(lateMs);
  }

  #handle(messages: readonly (Message | Unknown)[]): void {
    for (const message of messages) {
      if (this.#link.state !== 'live') break; // a listener may have ended it
      if (message.type === 'ACK') this.#sender.onAck(message);
      else this.#subscriptions.handle(message);
      if (message.type === 'ERROR' && message.about === null) {
        this.#connection.fail(new TopGunError(message.code, message.text));
      }
    }
    for (const replica of this.#maps.all()) {
      if (replica.dirty.includes(true)) this.#checkpoints.touch();
    }
  }

  #makeOutbox(): Outbox {
    const state = this.#sender.outbox;
    return {
      get size() {
        return state.size;
      },
      list: (): readonly OutboxItem[] => state.list(),
      subscribe: (listener) => this.#outboxListeners.subscribe(listener),
      onRejected: (listener) => this.#rejectedListeners.subscribe(listener),
    };
  }

  readonly #onNetwork = (): void => this.#link.check();
  readonly #onHidden = (): void => {
    void this.#sender.saved();
    // Behind what that gives to the store.
    void this.#storage.store.then((store) => store.leave?.());
  };
  /** The application may write until the page is gone, and one in the background gets no further event. */
  readonly #onLeaving = (): void => {
    this.#onHidden();
    this.outbox.subscribe(this.#onHidden);
    // Chromium hands over the lock of a page that it keeps at once, but not while it ends that page for a message.
    this.#otherTabs.close();
  };
  /** A page that was kept for the Back button has given up its leases. Others may have its writes by then, and what they told it is lost. */
  readonly #onShown = (event: Event): void => {
    if (this.storage !== 'memory') reloadIfKept(event);
  };

  #listenToPage(action: 'addEventListener' | 'removeEventListener'): void {
    for (const type of ['online', 'offline', 'visibilitychange']) {
      globalThis.window?.[action](type, this.#onNetwork);
    }
    globalThis.window?.[action]('pagehide', this.#onLeaving);
    globalThis.window?.[action]('pageshow', this.#onShown);
  }
}

/** A browser may keep the page for the Back button, and would show the next person what it showed. */
function showNeverAgain(): void {
  globalThis.window?.addEventListener('pageshow', reloadIfKept);
}

function reloadIfKept(event: Event): void {
  if ((event as PageTransitionEvent).persisted) location.reload();
}
