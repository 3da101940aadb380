/**
 * Who of several tabs is alive: each holds the lease of its writer, and of those whose operations it has taken over, and loses them when
 * it dies. Across the tabs of an origin by Web Locks; where a browser has none, as for a page over plain HTTP, by heartbeats; outside of
 * browsers within this process.
 *
 * Takes a lease until what it gives is called; gives `undefined` if somebody holds it.
 */
export async function takeLease(name: string): Promise<(() => void) | undefined> {
  // Twice: a page may get a lock while it goes, which is refused while the browser is ending that page.
  if (globalThis.navigator?.locks) return (await takeLock(name)) ?? takeLock(name);
  const storage = globalThis.window?.localStorage;
  return storage ? takeByHeartbeats(storage, name) : takeInProcess(name);
}

function takeLock(name: string): Promise<(() => void) | undefined> {
  return new Promise((resolve, reject) => {
    const held = (lock: Lock | null): unknown =>
      lock ? new Promise<void>((end) => resolve(endsWithPage(end))) : resolve(undefined);
    navigator.locks.request(name, { ifAvailable: true }, held).catch(reject);
  });
}

const BEAT_EVERY_MS = 10_000;
/** A tab in the background may be let run only once a minute. */
const SILENT_MS = 180_000;

/**
 * Each holder leaves word that it lives, in a storage that all tabs see. Two that find the same lease free may both take it: what both
 * send has an effect once.
 */
export function takeByHeartbeats(storage: Storage, name: string): (() => void) | undefined {
  const key = `topgun lease ${name}`;
  if (Math.abs(Date.now() - Number(storage.getItem(key))) < SILENT_MS) return;
  const beat = (): void => storage.setItem(key, String(Date.now()));
  beat();
  const timer = setInterval(beat, BEAT_EVERY_MS);
  const end = endsWithPage(() => storage.removeItem(key));
  return () => {
    clearInterval(timer);
    end();
  };
}

/**
 * A page that is left lets the next one take over at once: one that is kept for the Back button would keep its locks. Gives what ends the
 * lease before that.
 */
function endsWithPage(end: () => void): () => void {
  globalThis.window?.addEventListener('pagehide', end);
  return () => {
    globalThis.window?.removeEventListener('pagehide', end);
    end();
  };
}

const names: Set<string> = new Set();

function takeInProcess(name: string): (() => void) | undefined {
  if (names.has(name)) return;
  names.add(name);
  return () => names.delete(name);
}
