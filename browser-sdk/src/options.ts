import type { AckLevel, ClientOptions, WebSocketClass } from './api.ts';
import { invalidOption } from './error.ts';
import type { Level } from './message.ts';

/** The addresses to try, as WebSocket URLs. Throws `INVALID_OPTION`. */
export function socketUrls(options: ClientOptions): readonly string[] {
  return [options.url, ...(options.urls ?? [])].map(socketUrl);
}

/** As a WebSocket URL. Throws `INVALID_OPTION`. */
export function socketUrl(text: string): string {
  let url: URL;
  try {
    url = new URL(text);
  } catch {
    throw invalidOption(`${text} is not a node's URL`);
  }
  url.protocol = url.protocol.replace('http', 'ws');
  if (url.protocol !== 'ws:' && url.protocol !== 'wss:') {
    throw invalidOption(`${text} is not a node's URL`);
  }
  // A WebSocket refuses a URL with one.
  url.hash = '';
  if (url.pathname === '/') url.pathname = '/sync';
  return url.href;
}

/** Whether a WebSocket URL is one of TLS. */
export function isSecure(url: string): boolean {
  return url.startsWith('wss:');
}

export function webSocketOf(options: ClientOptions): WebSocketClass {
  const found = options.WebSocket ?? (globalThis.WebSocket as WebSocketClass | undefined);
  if (!found) throw invalidOption('no WebSocket: pass a class in');
  return found;
}

/** By their numbers on the wire, from 1 on. */
export const LEVELS: readonly AckLevel[] = ['applied', 'persisted', 'replicated'];

/** The level that the application wants, if it says so. Throws `INVALID_OPTION`. */
export function ackLevel({ ack }: ClientOptions): Level | undefined {
  if (ack === undefined) return undefined;
  const index = LEVELS.indexOf(ack);
  if (index < 0) throw invalidOption(`ack: ${ack} is not a level`);
  return (index + 1) as Level;
}

/** A writer id that nobody has had: 62 random bits. */
export function newWriter(): string {
  const random = crypto.getRandomValues(new BigUint64Array(1))[0] as bigint;
  return (random >> 2n).toString(36);
}
