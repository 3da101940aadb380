/**
 * Who of several tabs is alive: each holds the lock of its writer, and of those whose operations it has taken over, and loses them when
 * it dies.
 */
export interface Leases {
  /** Takes the lease until what it gives is called; gives `undefined` if somebody holds it. */
  take(name: string): Promise<(() => void) | undefined>;
}

/**
 * Across the tabs of an origin by Web Locks; where a browser has none, as for a page over plain HTTP,
 * by heartbeats; outside of browsers within this process.
 */
export function leases(): Leases {
  if (globalThis.navigator?.locks) return { take: takeLock };
  if (globalThis.window?.localStorage === undefined) return inProcess;
  return new HeartbeatLeases(window.localStorage, Date.now);
}

function takeLock(name: string): Promise<(() => void) | undefined> {
  return new Promise((resolve, reject) => {
    const held = async (lock: Lock | null): Promise<void> => {
      if (lock === null) resolve(undefined);
      else await new Promise<void>(resolve);
    };
    navigator.locks.request(name, { ifAvailable: true }, held).catch(reject);
  });
}

const BEAT_EVERY_MS = 10_000;
/** A tab in the background may be let run only once a minute. */
const SILENT_MS = 180_000;

/** Each holder leaves word that it lives, in a storage that all tabs see. */
export class HeartbeatLeases implements Leases {
  readonly #storage: Storage;
  readonly #now: () => number;

  constructor(storage: Storage, now: () => number) {
    this.#storage = storage;
    this.#now = now;
  }

  /** Two that find the same lease free may both take it: what both send has an effect once. */
  async take(name: string): Promise<(() => void) | undefined> {
    const key = `topgun lease ${name}`;
    if (Math.abs(this.#now() - Number(this.#storage.getItem(key) ?? 0)) < SILENT_MS) return;
    const beat = (): void => this.#storage.setItem(key, String(this.#now()));
    const end = (): void => this.#storage.removeItem(key);
    beat();
    const timer = setInterval(beat, BEAT_EVERY_MS);
    // A page that is left, as by a reload, lets the next one take over at once.
    globalThis.window?.addEventListener('pagehide', end);
    return () => {
      clearInterval(timer);
      globalThis.window?.removeEventListener('pagehide', end);
      end();
    };
  }
}

const names: Set<string> = new Set();

const inProcess: Leases = {
  async take(name) {
    if (names.has(name)) return;
    names.add(name);
    return () => names.delete(name);
  },
};
