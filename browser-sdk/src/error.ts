import type { Rejection } from './api.ts';

/** The codes of PROTOCOL section 6. */
export const WIRE_CODES = [
  'INVALID_MAP_NAME',
  'INVALID_KEY',
  'INVALID_VALUE',
  'INVALID_STAMP',
  'VALUE_TOO_LARGE',
  'TOO_MANY_FIELDS',
  'UNKNOWN_KIND',
  'KIND_MISMATCH',
  'FUTURE_STAMP',
  'STALE',
  'NOT_PERSISTED',
  'OVERLOADED',
  'MALFORMED',
  'UNKNOWN_TYPE',
  'TOO_MANY',
  'UNAUTHENTICATED',
  'VERSION',
  'HELLO_TIMEOUT',
  'UNEXPECTED',
  'FORBIDDEN',
  /** Why, only a later version knows; the text says it. */
  'REFUSED',
] as const;

export type WireCode = (typeof WIRE_CODES)[number];

/** The codes that an application can meet: the wire's and the client's own. */
export type ErrorCode =
  | WireCode
  /** What the application passed to the client cannot work. */
  | 'INVALID_OPTION'
  /** This browser's storage refused; the write lives in memory only. */
  | 'STORAGE_FAILED'
  /** The client was closed: before the answer came, and the write stays in a durable outbox unless that is forgotten, or before the write, which is not done. */
  | 'CLOSED'
  /** `forget` was called, here or in another tab: what this browser had kept is gone, and so is the write if it was unsent. */
  | 'FORGOTTEN';

/** The only error class of this package. */
export class TopGunError extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode, text: string) {
    super(text);
    this.name = 'TopGunError';
    this.code = code;
  }
}

/** What was read is not the encoding or no message. */
export function malformed(text: string): TopGunError {
  return new TopGunError('MALFORMED', text);
}

export function invalidValue(text: string): TopGunError {
  return new TopGunError('INVALID_VALUE', text);
}

export function invalidOption(text: string): TopGunError {
  return new TopGunError('INVALID_OPTION', text);
}

export function tooLarge(bytesMax: number): TopGunError {
  return new TopGunError('VALUE_TOO_LARGE', `more than ${bytesMax} bytes`);
}

export function storageFailed(cause: unknown): TopGunError {
  return new TopGunError('STORAGE_FAILED', String(cause));
}

export function rejectionOf({ code, message }: TopGunError): Rejection {
  return { ok: false, code, text: message };
}
