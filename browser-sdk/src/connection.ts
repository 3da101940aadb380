import type { ConnectionState } from './api.ts';

/*
 * The connection's states (PROTOCOL section 5) as a pure table. A missing cell does not compile; what
 * a cell asks for is done by `Link`.
 */

export type ConnectionEvent =
  /** The client wants to be connected. */
  | 'open'
  /** The socket is open. */
  | 'opened'
  | 'welcome'
  /** The server will not have us, and asking again would not help. */
  | 'refused'
  /** The socket closed, an answer did not come in time, or the node is passed over. */
  | 'lost'
  /** The back-off is over, or the machine is online again. */
  | 'retry'
  | 'pause'
  | 'resume'
  | 'close';

export type Effect = 'openSocket' | 'sendHello' | 'dropSocket' | 'startBackOff' | 'unsend';

export interface Transition {
  readonly next: ConnectionState;
  readonly effects: readonly Effect[];
}

type Table = {
  readonly [S in ConnectionState]: { readonly [E in ConnectionEvent]?: Transition };
};

/** A row with a cell for each event but those named, which so take no room in a bundle. */
type Ignoring<I extends ConnectionEvent> = Record<Exclude<ConnectionEvent, I>, Transition>;

const connect: Transition = { next: 'connecting', effects: ['openSocket'] };
const wait: Transition = { next: 'waiting', effects: ['dropSocket', 'startBackOff'] };
const pause: Transition = { next: 'paused', effects: ['dropSocket'] };
const close: Transition = { next: 'closed', effects: ['dropSocket'] };

export const TABLE: Table = {
  closed: {
    open: connect,
  } satisfies Ignoring<
    'opened' | 'welcome' | 'refused' | 'lost' | 'retry' | 'pause' | 'resume' | 'close'
  >,
  connecting: {
    opened: { next: 'greeting', effects: ['sendHello'] },
    refused: wait,
    lost: wait,
    pause,
    close,
  } satisfies Ignoring<'open' | 'welcome' | 'retry' | 'resume'>,
  greeting: {
    welcome: { next: 'live', effects: [] },
    refused: { next: 'failed', effects: ['dropSocket'] },
    lost: wait,
    pause,
    close,
  } satisfies Ignoring<'open' | 'opened' | 'retry' | 'resume'>,
  live: {
    refused: { next: 'waiting', effects: ['dropSocket', 'unsend', 'startBackOff'] },
    lost: { next: 'waiting', effects: ['dropSocket', 'unsend', 'startBackOff'] },
    pause: { next: 'paused', effects: ['dropSocket', 'unsend'] },
    close: { next: 'closed', effects: ['dropSocket', 'unsend'] },
  } satisfies Ignoring<'open' | 'opened' | 'welcome' | 'retry' | 'resume'>,
  waiting: {
    retry: connect,
    pause,
    close,
  } satisfies Ignoring<'open' | 'opened' | 'welcome' | 'refused' | 'lost' | 'resume'>,
  paused: {
    resume: connect,
    close,
  } satisfies Ignoring<'open' | 'opened' | 'welcome' | 'refused' | 'lost' | 'retry' | 'pause'>,
  failed: {
    pause,
    resume: connect,
    close,
  } satisfies Ignoring<'open' | 'opened' | 'welcome' | 'refused' | 'lost' | 'retry'>,
};

const BACK_OFF_LEAST_MS = 250;
const BACK_OFF_MOST_MS = 30_000;

/** Full jitter: anything up to 0.25 s, doubled by every attempt up to 30 s. `random` is in [0, 1). */
export function backOffMs(attempt: number, random: number): number {
  return random * Math.min(BACK_OFF_MOST_MS, BACK_OFF_LEAST_MS * 2 ** attempt);
}
