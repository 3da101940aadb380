import { mapOf } from './selection.ts';
import { utf8Length } from './text.ts';

/** The limits of PROTOCOL section 6 that bind a client. */
export interface Limits {
  readonly frameBytesMax: number;
  readonly opsPerFrameMax: number;
  readonly mapNameBytesMax: number;
  readonly keyBytesMax: number;
  readonly valueBytesMax: number;
  readonly fieldsMax: number;
  readonly sharesMax: number;
  readonly depthMax: number;
  readonly clockAheadMsMax: number;
}

export const DEFAULT_LIMITS: Limits = {
  frameBytesMax: 1_048_576,
  opsPerFrameMax: 10_000,
  mapNameBytesMax: 128,
  keyBytesMax: 1_024,
  valueBytesMax: 262_144,
  fieldsMax: 1_024,
  sharesMax: 131_072,
  depthMax: 32,
  clockAheadMsMax: 60_000,
};

/** For what a server sends or this browser has kept: it was checked when it was written, perhaps by wider limits. */
export const KEPT_LIMITS: Limits = {
  ...DEFAULT_LIMITS,
  mapNameBytesMax: Infinity,
  keyBytesMax: Infinity,
  depthMax: 1_024,
};

const MAP_NAME = /^[A-Za-z0-9][A-Za-z0-9._:-]*$/;

/** What may be read: a map or a selection of it, whatever that compares. */
export function isReadName(name: unknown, limits: Limits): boolean {
  if (typeof name !== 'string') return false;
  const map = mapOf(name);
  return (
    MAP_NAME.test(map) &&
    map.length <= limits.mapNameBytesMax &&
    (name === map || utf8Length(name) - map.length <= limits.keyBytesMax)
  );
}

export function isKey(key: unknown, bytesMax: number): key is string {
  if (typeof key !== 'string') return false;
  const length = utf8Length(key);
  return length > 0 && length <= bytesMax;
}
