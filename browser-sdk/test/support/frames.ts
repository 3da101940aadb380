import { inflateSync } from 'node:zlib';
import type { RawData } from 'ws';
import { isCompressed } from '../../src/inflate.ts';

/** What the socket of a client got from a node, inflated if need be. */
export function frameOf(data: RawData): Uint8Array {
  const frame = new Uint8Array(data as ArrayBuffer);
  return isCompressed(frame) ? new Uint8Array(inflateSync(frame)) : frame;
}
