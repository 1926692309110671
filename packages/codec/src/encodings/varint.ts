/**
 * Unsigned LEB128 in at most seven bytes, so integers up to 2^49 - 1. Only the shortest form of an integer is valid.
 */
import { assert } from "@aspenjs/runtime/internal";

const BYTES_MAX = 7;
export const VARINT_MAX = 2 ** 49 - 1;
/** `ByteCursor.varint` returns this when the bytes end inside the integer. */
export const VARINT_TRUNCATED = -1;
/** `ByteCursor.varint` returns this for an integer that is too long or padded with zeros. */
const VARINT_MALFORMED = -2;

export function varintByteLength(value: number): number {
  let byteLength = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) byteLength += 1;
  return byteLength;
}

/** Writes `value` at `offset` and returns the offset after it. */
export function writeVarint(target: Uint8Array, offset: number, value: number): number {
  let at = offset;
  let rest = value;
  while (rest >= 128) {
    target[at] = (rest % 128) | 128;
    rest = Math.floor(rest / 128);
    at += 1;
  }
  target[at] = rest;
  return at + 1;
}

export function encodeVarint(value: number): Uint8Array {
  assert(value <= VARINT_MAX, "a varint has 49 bits");
  const bytes = new Uint8Array(varintByteLength(value));
  writeVarint(bytes, 0, value);
  return bytes;
}

/** Reads varints and the bytes after them. One cursor can be reused for many frames, so that reading allocates nothing. */
export class ByteCursor {
  #bytes: Uint8Array = new Uint8Array(0);
  offset = 0;
  #end = 0;

  reset(bytes: Uint8Array, offset = 0, end = bytes.byteLength): void {
    this.#bytes = bytes;
    this.offset = offset;
    this.#end = end;
  }

  /** Reads the next integer. A negative result is an error: `VARINT_TRUNCATED` or `VARINT_MALFORMED`. */
  varint(): number {
    let value = 0;
    let scale = 1;
    for (let index = 0; index < BYTES_MAX; index += 1) {
      if (this.offset >= this.#end) return VARINT_TRUNCATED;
      const byte = this.#bytes[this.offset] ?? 0;
      this.offset += 1;
      value += (byte & 127) * scale;
      if (byte < 128) return byte === 0 && index > 0 ? VARINT_MALFORMED : value;
      scale *= 128;
    }
    return VARINT_MALFORMED;
  }

  /** A view of the bytes that were not read. */
  rest(): Uint8Array {
    return this.#bytes.subarray(this.offset, this.#end);
  }
}
