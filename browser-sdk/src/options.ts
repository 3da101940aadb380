import type { AckLevel, ClientOptions, WebSocketClass } from './api.ts';
import { invalidOption } from './error.ts';
import type { Level } from './message.ts';

/** The addresses to try, as WebSocket URLs. Throws `INVALID_OPTION`. */
export function socketUrls(options: ClientOptions): readonly string[] {
  return [options.url, ...(options.urls ?? [])].map(socketUrl);
}

/** As a WebSocket URL. Throws `INVALID_OPTION`. */
export function socketUrl(text: string): string {
  const [url] = socketUrlOrNone(text);
  if (!url) throw invalidOption(`${text} is not a node's URL`);
  return url;
}

/** The same without an error. */
export function socketUrlOrNone(text: string): string[] {
  try {
    const url = new URL(text);
    url.protocol = url.protocol.replace('http', 'ws');
    // A WebSocket refuses a URL with one.
    url.hash = '';
    if (url.pathname === '/') url.pathname = '/sync';
    return url.protocol === 'ws:' || url.protocol === 'wss:' ? [url.href] : [];
  } catch {
    return [];
  }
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
  const level = LEVELS.indexOf(ack) + 1;
  if (!level) throw invalidOption(`ack: ${ack} is not a level`);
  return level as Level;
}

/** A writer id that nobody has had: 62 random bits. */
export function newWriter(): string {
  const random = crypto.getRandomValues(new BigUint64Array(1))[0] as bigint;
  return (random >> 2n).toString(36);
}
