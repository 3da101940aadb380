/*
 * The offset of this browser's clock as one of its pages has learned it last. Were each page to find that out by itself, tabs would stamp
 * their writes anew apart from each other: in another order, and under other names than the others have removed.
 *
 * It is kept beside the database, as a page writes before that has opened; not at all in a worker, or where that is full or forbidden.
 */

/** Less may be of a slow network, and a clock that is right is better off without it. */
const KEPT_MS_MIN = 1_000;

/** 0 if none is kept. */
export function keptOffsetMs(databaseName: string): number {
  try {
    return Number(window.localStorage.getItem(databaseName)) || 0;
  } catch {
    return 0;
  }
}

export function keepOffset(databaseName: string, offsetMs: number): void {
  try {
    if (Math.abs(offsetMs) < KEPT_MS_MIN) window.localStorage.removeItem(databaseName);
    else window.localStorage.setItem(databaseName, `${offsetMs}`);
  } catch {
    // Then each page learns it for itself.
  }
}
