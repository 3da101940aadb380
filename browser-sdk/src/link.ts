import { Addresses } from './addresses.ts';
import type { ConnectionState, WebSocketClass, WebSocketLike } from './api.ts';
import { backOffMs, type ConnectionEvent, type Effect, TABLE } from './connection.ts';
import { invalidOption, TopGunError } from './error.ts';
import { inOrder } from './in-order.ts';
import { inflate, isCompressed } from './inflate.ts';
import { KEPT_LIMITS } from './limits.ts';
import {
  ANSWER_WITHIN_MS,
  BYTES_PER_MS_MIN,
  HOP_AFTER_MS,
  HOP_JITTER_MS,
  HURRIED_PING_AFTER_MS,
  PATIENCE_MS_MAX,
  PING_AFTER_MS,
  SIGN_EVERY_MS,
  STABLE_AFTER_MS,
  TOKEN_WITHIN_MS,
} from './link-times.ts';
import type { Hello, Message, Unknown, Welcome } from './message.ts';
import { decodeFrame, encodeFrame } from './message-codec.ts';
import { warn } from './warn.ts';

export interface LinkSettings {
  readonly urls: readonly string[];
  readonly WebSocket: WebSocketClass;
  readonly hello: () => Promise<Hello>;
  /** Each HELLO may have another token: one that is refused is not the last. */
  readonly renewsToken: boolean;
  readonly now: () => number;
}

/** What the link tells its owner. */
export interface LinkListener {
  onState(state: ConnectionState): void;
  /** `roundTripMs` is from HELLO to WELCOME. */
  onLive(welcome: Welcome, roundTripMs: number): void;
  onMessages(messages: readonly (Message | Unknown)[]): void;
  onPong(serverMs: number, roundTripMs: number): void;
  /** What was in flight may or may not have arrived. */
  onUnsend(): void;
  onError(error: TopGunError): void;
}

const PLAIN = ['topgun.1'];
const COMPRESSED_OR_PLAIN = ['topgun.1.deflate', 'topgun.1'];
/** Close codes of RFC 6455. */
const GOING_AWAY = 1001;
const MESSAGE_TOO_BIG = 1009;
const REFUSALS: { readonly [code: number]: 'UNAUTHENTICATED' | 'VERSION' } = {
  4401: 'UNAUTHENTICATED',
  4406: 'VERSION',
};

/** The connection's shell: the socket and the timers around the table of `connection.ts`. */
export class Link {
  readonly #settings: LinkSettings;
  readonly #listener: LinkListener;
  #state: ConnectionState = 'closed';
  #socket: WebSocketLike | undefined;
  readonly #addresses: Addresses;
  #subprotocols = typeof DecompressionStream === 'function' ? COMPRESSED_OR_PLAIN : PLAIN;
  #attempt = 0;
  #pingId = 0;
  #askedAt = 0;
  #givenBytes = 0;
  #patienceMs = ANSWER_WITHIN_MS;
  /** Of the frame that comes next, if it is large: nothing is seen of it before its end. */
  #announcedBytes = 0;
  /** A PING is sent soon, or was sent, and nothing was heard since. */
  #isHurried = false;
  /** Since one has taken it. */
  #refusedBy: string | undefined;
  /** Of the last node that has proved good; not of one that greets and sends on. */
  #welcome: Welcome | undefined;
  /** Whether one was passed over since. */
  #hasPassedOver = false;
  /** Runs out when an answer is late, a ping is due, or the back-off is over. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  #stableTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(settings: LinkSettings, listener: LinkListener) {
    this.#settings = settings;
    this.#listener = listener;
    this.#addresses = new Addresses(settings.urls, globalThis.location?.protocol === 'https:');
  }

  get state(): ConnectionState {
    return this.#state;
  }

  dispatch(event: ConnectionEvent): void {
    const transition = TABLE[this.#state][event];
    if (!transition) return;
    clearTimeout(this.#timer);
    clearTimeout(this.#stableTimer);
    this.#state = transition.next;
    for (const effect of transition.effects) this.#effects[effect]();
    this.#listener.onState(transition.next);
  }

  /** Asks for an answer now: the machine may have slept or changed its network, and no socket tells of that. */
  check(): void {
    this.dispatch('retry');
    this.#hurry();
  }

  send(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const frame = encodeFrame(messages);
    this.#givenBytes += frame.length;
    this.#socket?.send(frame);
    this.#hurry();
  }

  #hurry(): void {
    if (this.#state !== 'live' || this.#isHurried) return;
    this.#isHurried = true;
    this.#pingIn(HURRIED_PING_AFTER_MS);
  }

  readonly #effects: Readonly<Record<Effect, () => unknown>> = {
    openSocket: () => this.#openSocket(),
    sendHello: () => this.#greet(),
    dropSocket: () => this.#dropSocket(),
    startBackOff: () => {
      this.#timer = setTimeout(() => this.dispatch('retry'), this.#goOn());
    },
    unsend: () => this.#listener.onUnsend(),
  };

  /** No address counts as tried any more, and the back-off is at its least. */
  #beginAnew(hasPassedOver: boolean): void {
    this.#hasPassedOver = hasPassedOver;
    this.#attempt = 0;
    this.#addresses.settle();
  }

  /** Turns to the next address, and gives when. */
  #goOn(): number {
    if (this.#addresses.next()) return Math.random() * HOP_JITTER_MS;
    const { ignored } = this.#addresses;
    if (ignored) this.#listener.onError(invalidOption(`${ignored} lacks TLS`));
    return backOffMs(this.#attempt++, Math.random());
  }

  /** Once none has answered so soon it may be the link that is slow. */
  get #connectWithinMs(): number {
    return this.#addresses.hasUntried && !this.#attempt ? HOP_AFTER_MS : ANSWER_WITHIN_MS;
  }

  #openSocket(): void {
    let socket: WebSocketLike;
    try {
      socket = new this.#settings.WebSocket(this.#addresses.current, this.#subprotocols);
    } catch (error) {
      // As a page over TLS that may not open a socket without: one of the other addresses may do.
      this.#listener.onError(invalidOption(String(error)));
      this.#timer = setTimeout(() => this.dispatch('lost'));
      return;
    }
    socket.binaryType = 'arraybuffer';
    const ifCurrent =
      <T>(action: (event: T) => void) =>
      (event: T): void => {
        if (socket === this.#socket) action(event);
      };
    socket.addEventListener('open', ifCurrent(() => this.dispatch('opened')) as () => void);
    const inTurn = inOrder();
    socket.addEventListener('message', ({ data }) =>
      inTurn(
        this.#frameOf(data),
        ifCurrent((frame) => this.#receive(frame)),
      ),
    );
    // Of a browser's reasons there is no `message`: it tells the developer itself.
    socket.addEventListener(
      'error',
      ifCurrent(({ message }) => {
        if (message && !this.#attempt)
          warn(`no connection to ${this.#addresses.current}: ${message}`);
        // Node 22 has no close follow where a socket was never open.
        if (this.#state === 'connecting') this.dispatch('lost');
      }),
    );
    socket.addEventListener('close', (event) =>
      inTurn(
        event,
        ifCurrent(() => this.#closed(event.code, event.reason)),
      ),
    );
    this.#socket = socket;
    this.#expectAnswer(this.#connectWithinMs);
  }

  /** The application may have to fetch its token first. */
  async #greet(): Promise<void> {
    const socket = this.#socket;
    const fail = (error: unknown): void => {
      if (socket === this.#socket) this.#refused('UNAUTHENTICATED', String(error));
    };
    this.#timer = setTimeout(() => fail('no token'), TOKEN_WITHIN_MS);
    try {
      const hello = await this.#settings.hello();
      if (socket !== this.#socket) return;
      this.#askedAt = this.#settings.now();
      this.send([hello]);
      this.#expectAnswer(this.#connectWithinMs);
    } catch (error) {
      fail(error);
    }
  }

  #dropSocket(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    socket?.close(1000);
  }

  #closed(code: number, reason: string): void {
    const refusal = REFUSALS[code];
    if (code === GOING_AWAY) this.#addresses.stay();
    if (code === MESSAGE_TOO_BIG) {
      this.#listener.onError(
        new TopGunError('VALUE_TOO_LARGE', reason || 'too large for the server'),
      );
    }
    if (refusal) this.#refused(refusal, reason);
    else this.dispatch('lost');
  }

  /** None if it cannot be read. */
  #frameOf(data: unknown): Uint8Array | undefined | Promise<Uint8Array | undefined> {
    if (typeof data === 'string') return undefined;
    const frame = new Uint8Array(data as ArrayBuffer);
    if (!isCompressed(frame)) return frame;
    return inflate(frame).catch((error) => {
      warn(`no compression: ${error}`);
      // It may be this runtime that cannot, and would not next time.
      this.#subprotocols = PLAIN;
      return undefined;
    });
  }

  #receive(frame: Uint8Array | undefined): void {
    try {
      if (frame) this.#handle(decodeFrame(frame, KEPT_LIMITS));
      else this.dispatch('lost');
    } catch (error) {
      // Whatever it was, a part of the frame may be merged: only a new subscription brings the rest.
      if (error instanceof TopGunError) this.#listener.onError(error);
      this.dispatch('lost');
      if (!(error instanceof TopGunError)) throw error;
    }
  }

  #handle(messages: readonly (Message | Unknown)[]): void {
    const socket = this.#socket;
    this.#announcedBytes = 0;
    for (const message of messages) {
      // A node that was passed over does not get to say which others there are.
      if (socket !== this.#socket) return;
      if (message.type === 'WELCOME') this.#welcomed(message);
      else if (message.type === 'PING') {
        this.#announcedBytes = message.id;
        this.#pong(message.id);
      } else if (message.type === 'PONG' && message.id === this.#pingId) {
        this.#patienceMs = ANSWER_WITHIN_MS;
        this.#listener.onPong(message.clockMs, this.#sinceAskedMs);
      } else if (message.type === 'NODES') {
        this.#addresses.tell(message.urls);
      }
    }
    if (this.#state !== 'live' || socket !== this.#socket) return;
    this.#heard();
    this.#listener.onMessages(messages);
  }

  #pong(id: number): void {
    this.send([{ type: 'PONG', id, clockMs: Math.round(this.#settings.now()) }]);
  }

  #welcomed(welcome: Welcome): void {
    const roundTripMs = this.#sinceAskedMs;
    this.#refusedBy = undefined;
    const isStepDown = this.#isStepDown(welcome);
    if (isStepDown && !this.#hasPassedOver) this.#beginAnew(true);
    this.dispatch(isStepDown ? 'lost' : 'welcome');
    if (this.#state !== 'live') return;
    this.#stableTimer = setTimeout(() => {
      this.#welcome = welcome;
      this.#beginAnew(false);
    }, STABLE_AFTER_MS);
    this.#listener.onLive(welcome, roundTripMs);
  }

  /** Another node that reaches less than the last one may go on alone beyond a cut. The others are tried first, once. */
  #isStepDown(welcome: Welcome): boolean {
    const { nodeId, highestLevel } = this.#welcome ?? welcome;
    return (
      welcome.nodeId !== nodeId &&
      welcome.highestLevel < highestLevel &&
      this.#addresses.hasTwoOthers &&
      !(this.#hasPassedOver && this.#attempt)
    );
  }

  #refused(code: 'UNAUTHENTICATED' | 'VERSION', text: string): void {
    const { current, hasUntried } = this.#addresses;
    // One of several nodes may have been started with another token, or be of another version.
    const mayChange =
      (hasUntried && this.#refusedBy !== current) ||
      (code === 'UNAUTHENTICATED' && this.#settings.renewsToken);
    this.#refusedBy = mayChange ? current : undefined;
    if (!mayChange) this.#addresses.settle();
    this.dispatch(mayChange ? 'lost' : 'refused');
    // Last, as what follows a lost connection may have an error to tell, too.
    this.#listener.onError(new TopGunError(code, text || 'refused'));
  }

  /** A connection that still takes what it was given is slow, not dead. */
  #expectAnswer(withinMs: number, leftMs = withinMs): void {
    clearTimeout(this.#timer);
    const before = this.#givenBytes - this.#queuedBytes;
    const stepMs = Math.min(leftMs, SIGN_EVERY_MS);
    this.#timer = setTimeout(() => {
      const isSlow = this.#queuedBytes > 0 && this.#givenBytes - this.#queuedBytes > before;
      if (isSlow) {
        this.#expectAnswer(withinMs);
        return;
      }
      if (leftMs > stepMs) {
        this.#pong(0);
        this.#expectAnswer(withinMs, leftMs - stepMs);
        return;
      }
      // The answer may be behind a large message on a slow downlink, and would be next time.
      if (this.#state === 'live') {
        if (this.#patienceMs === 2 * ANSWER_WITHIN_MS)
          warn('greeted twice, then no answer: do large messages get through?');
        this.#patienceMs = Math.min(2 * this.#patienceMs, PATIENCE_MS_MAX);
      }
      this.dispatch('lost');
    }, stepMs);
  }

  get #queuedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  /** By the wall clock, which goes on while the machine sleeps: an answer from before that tells no time. */
  get #sinceAskedMs(): number {
    return Math.abs(this.#settings.now() - this.#askedAt);
  }

  #heard(): void {
    this.#isHurried = false;
    this.#pingIn(PING_AFTER_MS);
  }

  #pingIn(quietMs: number): void {
    clearTimeout(this.#timer);
    // In steady traffic, too: only an answer tells the time, and ends the long patience.
    const ms = this.#sinceAskedMs < PING_AFTER_MS ? quietMs : 0;
    this.#timer = setTimeout(() => {
      this.#isHurried = true;
      this.#askedAt = this.#settings.now();
      this.send([{ type: 'PING', id: ++this.#pingId }]);
      // Not less: it may be behind much that is on its way.
      const withinMs = this.#patienceMs + this.#announcedBytes / BYTES_PER_MS_MIN;
      this.#expectAnswer(Math.min(withinMs, PATIENCE_MS_MAX));
    }, ms);
  }
}
