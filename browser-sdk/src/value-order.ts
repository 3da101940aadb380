import { CborWriter } from './cbor-writer.ts';
import type { Value } from './value.ts';

/** One for all, as the memory of a new one costs more than what is written. */
const writer = new CborWriter();

/** A value's only encoding. */
export function encodeValue(value: Value): Uint8Array<ArrayBuffer> {
  writer.clear();
  writer.value(value);
  return writer.finish();
}

/** By their encodings' bytes; no value (a removal) is less than any. */
export function compareValues(a: Value | undefined, b: Value | undefined): number {
  if (Object.is(a, b)) return 0;
  if (a === undefined) return -1;
  if (b === undefined) return 1;
  const left = encodeValue(a);
  const right = encodeValue(b);
  const length = Math.min(left.length, right.length);
  return compareBytes(left, 0, right, 0, length) || left.length - right.length;
}

/** The order of `width` bytes from a place in each. */
export function compareBytes(
  a: Uint8Array,
  atA: number,
  b: Uint8Array,
  atB: number,
  width: number,
): number {
  for (let i = 0; i < width; i++) {
    const difference = (a[atA + i] as number) - (b[atB + i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}
