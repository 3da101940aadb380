import { CborWriter } from './cbor-writer.ts';

/** The first byte of a zlib stream (RFC 1950) as a server makes it; that of a message is the head of an array. */
const ZLIB = 0x78;

export function isCompressed(frame: Uint8Array): boolean {
  return frame[0] === ZLIB;
}

/** Not by way of a `Response`, for which Node would load all of `fetch`. */
export async function inflate(frame: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  const { writable, readable } = new DecompressionStream('deflate');
  const writer = writable.getWriter();
  const reader = readable.getReader();
  // The reader is told what fails.
  void Promise.allSettled([writer.write(frame), writer.close()]);
  const whole = new CborWriter();
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    whole.raw(read.value);
  }
  return whole.finish();
}
