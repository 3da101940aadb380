/*
 * The offset of this browser's clock as one of its pages has learned it last. Were each page to find that out by itself, tabs would stamp
 * their writes anew apart from each other: in another order, and under other names than the others have removed.
 *
 * It is kept beside the database, as a page writes before that has opened; not at all in a worker, or where that is full or forbidden.
 */

/** 0 if none is kept. */
export function keptOffsetMs(databaseName: string): number {
  try {
    return Number(window.localStorage[databaseName]) || 0;
  } catch {
    return 0;
  }
}

/** Of 0 nothing is kept. */
export function keepOffset(databaseName: string, offsetMs: number): void {
  try {
    if (offsetMs) window.localStorage[databaseName] = offsetMs;
    else window.localStorage.removeItem(databaseName);
  } catch {
    // Then each page learns it for itself.
  }
}
