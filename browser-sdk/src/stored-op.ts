import type { Rejection, ServerResult } from './api.ts';
import { CborReader } from './cbor-reader.ts';
import { decodeCanonical } from './cell-reader.ts';
import { Deferred } from './deferred.ts';
import { stampOfDelta } from './delta.ts';
import { TopGunError } from './error.ts';
import { KEPT_LIMITS } from './limits.ts';
import type { PendingOp } from './outbox.ts';
import type { StoredOp } from './store.ts';

/* Between the outbox and its records in a store. */

export function storedOf(op: PendingOp): StoredOp {
  const { name, map, key, bytes, at, by, isDone, isQuiet } = op;
  return {
    ...name,
    map,
    key,
    cell: bytes,
    at,
    ...(by !== 0 && { by }),
    ...(isDone && { isDone }),
    ...(isQuiet && { isQuiet }),
  };
}

/** An operation of an earlier page or another tab under an id of this one, or why it cannot be read. */
export function pendingOf(stored: StoredOp, id: number): PendingOp | Rejection {
  const { writer } = stored;
  try {
    const { cell } = decodeCanonical(new CborReader(stored.cell, KEPT_LIMITS));
    const server: Deferred<ServerResult> = new Deferred();
    return {
      by: 0,
      ...stored,
      id,
      name: { writer, id: stored.id },
      cell,
      stamp: stampOfDelta(cell, writer),
      bytes: stored.cell,
      state: 'saving',
      mayBeTaken: true,
      attempts: 0,
      isAdopted: true,
      server: server.promise,
      settleLocal: () => {},
      settleServer: server.resolve,
    };
  } catch (error) {
    const code = error instanceof TopGunError ? error.code : 'INVALID_VALUE';
    return { ok: false, code, text: String(error) };
  }
}
