import type { LiveMap, SetOptions, Write } from './api.ts';
import { lifeOf } from './cell.ts';
import { deleteDelta, rewriteDelta, setDelta, touchDelta, updateDelta } from './delta.ts';
import { invalidValue } from './error.ts';
import { FOREVER, type Life } from './life.ts';
import { live } from './live.ts';
import type { Replica } from './replica.ts';
import { MS_MAX, type Stamp } from './stamp.ts';
import type { DeltaMaker, Writes } from './writes.ts';

/** Reading touches an entry once this part of its idle time has passed since the last touch. */
const TOUCH_AFTER = 0.25;

/** The handle of a map on its replica. */
export function liveMap<T>(replica: () => Replica, writes: Writes): LiveMap<T> {
  /** Of which kind the delta must be is known once what this browser kept is loaded. */
  const change = (key: string, make: DeltaMaker, isKnown?: boolean): Write =>
    isKnown ? writes.submit(replica(), key, make) : writes.submitWhenLoaded(replica(), key, make);
  return live<T, Omit<LiveMap<T>, keyof ReturnType<typeof live>>>(replica, {
    get: (key) => {
      const value = replica().get(key);
      if (value !== undefined && isToBeTouched(replica(), key)) writes.touch(replica(), key);
      return value as T | undefined;
    },
    has: (key) => replica().get(key) !== undefined,
    set: (key, value, options = {}) =>
      writes.submit(replica(), key, (stamp, limits, cell) =>
        setDelta(value, stamp, lifeFrom(options, stamp), limits, cell),
      ),
    update: (key, input) => {
      const fields = writes.asOfNow(replica(), input);
      return change(
        key,
        (stamp, limits, cell) =>
          cell?.kind === 'value'
            ? rewriteDelta(cell, fields, stamp, limits, replica().nowMs())
            : updateDelta(fields, stamp, limits),
        // A value is written whole, so all that was written to it before has to be there.
        replica().cell(key)?.kind === 'fields',
      );
    },
    delete: (key) =>
      change(key, (stamp, _, cell) => deleteDelta(cell?.kind, stamp), !!replica().cell(key)),
    // What is shown meanwhile may be an update alone, or an object that was set anew since.
    touch: (key) => change(key, (stamp, _, cell) => touchDelta(cell, stamp.ms)),
  });
}

function isToBeTouched(replica: Replica, key: string): boolean {
  const cell = replica.expiries.has(key) && replica.cell(key);
  if (!cell) return false;
  const { idleMs, touchedMs } = lifeOf(cell);
  return idleMs > 0 && replica.nowMs() >= touchedMs + idleMs * TOUCH_AFTER;
}

function lifeFrom({ ttlMs, maxIdleMs }: SetOptions, { ms }: Stamp): Life {
  if (ttlMs === undefined && maxIdleMs === undefined) return FOREVER;
  const expiresMs = ttlMs === undefined ? 0 : ms + wholeMs('ttlMs', ttlMs, ms);
  const idleMs = maxIdleMs === undefined ? 0 : wholeMs('maxIdleMs', maxIdleMs, 0);
  return { expiresMs, idleMs, touchedMs: idleMs && ms };
}

function wholeMs(name: string, ms: number, fromMs: number): number {
  const whole = Math.ceil(ms);
  if (typeof ms === 'number' && whole > 0 && fromMs + whole <= MS_MAX) return whole;
  throw invalidValue(`${name} must be > 0 and < 2^48`);
}
