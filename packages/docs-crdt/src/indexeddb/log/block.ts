/**
 * A block is a list of sorted rows with a checksum. Log records, the blocks of segments and their indexes all use this
 * encoding. A table of offsets lets a reader find a row without parsing the others. Every block is verified before it
 * is used (DI4 of SPEC.md, which also gives the layout).
 */
import { compareBytes, NO_BYTES } from "../../rows/byte-order.ts";
import { numberBytes } from "../../rows/table.ts";
import { damagedError } from "../storage-errors.ts";
import { crc32 } from "./checksum.ts";

/** A new value for a key, or the deletion of the key if `value` is `undefined`. */
export interface RowChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** The first byte of every block. A page reads blocks as text, so they must not start like a byte order mark. */
const FIRST_BYTE = 1;
const ENDS_BYTES = 8;
const TRAILER_BYTES = 8;
const DELETED = 2 ** 31;

export function encodedLength({ key, value }: RowChange): number {
  return key.byteLength + (value?.byteLength ?? 0) + ENDS_BYTES;
}

/**
 * Encodes sorted rows as a block.
 * @param place numbers that say where the block is stored. The checksum covers them, so that a block in the wrong place
 * counts as damaged
 */
export function encodeBlock(rows: readonly RowChange[], place: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(rows.reduce((sum, row) => sum + encodedLength(row), 1 + TRAILER_BYTES));
  const view = new DataView(bytes.buffer);
  let ends = bytes.byteLength - TRAILER_BYTES - rows.length * ENDS_BYTES;
  let offset = 1;
  bytes[0] = FIRST_BYTE;
  for (const { key, value } of rows) {
    bytes.set(key, offset);
    offset += key.byteLength;
    view.setUint32(ends, offset);
    bytes.set(value ?? NO_BYTES, offset);
    offset += value?.byteLength ?? 0;
    view.setUint32(ends + 4, value === undefined ? offset + DELETED : offset);
    ends += ENDS_BYTES;
  }
  view.setUint32(ends, rows.length);
  view.setUint32(ends + 4, checksumOf(bytes, place));
  return bytes;
}

/** @throws AspenError `corrupt` */
export function decodeBlock(bytes: Uint8Array, place: readonly number[]): Block {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const trailer = bytes.byteLength - TRAILER_BYTES;
  if (trailer < 1 || view.getUint32(trailer + 4) !== checksumOf(bytes, place)) {
    throw damagedError("a block does not match its checksum");
  }
  const count = view.getUint32(trailer);
  const ends = trailer - count * ENDS_BYTES;
  if (bytes[0] !== FIRST_BYTE || ends < 1) throw damagedError("a block is malformed");
  return new Block(bytes, view, ends, count);
}

function checksumOf(bytes: Uint8Array, place: readonly number[]): number {
  return crc32(bytes.subarray(0, -4), crc32(numberBytes(...place)));
}

/** A decoded block. The keys and values that it returns are views of its bytes, not copies. */
export class Block {
  readonly count: number;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #ends: number;

  constructor(bytes: Uint8Array, view: DataView, ends: number, count: number) {
    this.count = count;
    this.#bytes = bytes;
    this.#view = view;
    this.#ends = ends;
  }

  get byteLength(): number {
    return this.#bytes.byteLength;
  }

  rowAt(index: number): RowChange {
    const at = this.#ends + index * ENDS_BYTES;
    const end = this.#view.getUint32(at + 4);
    const value = end >= DELETED ? undefined : this.#bytes.subarray(this.#view.getUint32(at), end);
    return { key: this.#keyAt(index), value };
  }

  rows(): RowChange[] {
    return Array.from({ length: this.count }, (_, index) => this.rowAt(index));
  }

  /** Returns the index of the first row whose key is at least `key`, or `count` if there is none. */
  indexOf(key: Uint8Array): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#keyAt(middle), key) >= 0) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #keyAt(index: number): Uint8Array {
    const at = this.#ends + index * ENDS_BYTES;
    return this.#bytes.subarray(index === 0 ? 1 : this.#view.getUint32(at - 4) % DELETED, this.#view.getUint32(at));
  }
}
