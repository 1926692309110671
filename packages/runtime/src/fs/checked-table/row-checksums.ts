import { crc32 } from "node:zlib";

/** Stands for the key before all rows, and for the key after them. SQLite sorts numbers before blobs. */
export const EDGE = 0;
export type RowKey = Uint8Array | typeof EDGE;

/** Covers a key and its value. */
export function valueChecksum(key: RowKey, value: Uint8Array): number {
  return checksumOfPair(key, value);
}

/** Covers a key and the next key, and so proves that there is no row between them. */
export function linkChecksum(key: RowKey, next: RowKey): number {
  return ~checksumOfPair(key, next);
}

/** Signed, so that SQLite stores it in four bytes. */
function checksumOfPair(first: RowKey, second: RowKey): number {
  const seed = (lengthCode(first) * 65_537 + lengthCode(second)) >>> 0;
  return extend(extend(seed, first), second) | 0;
}

function lengthCode(bytes: RowKey): number {
  return bytes === EDGE ? 1 : bytes.byteLength + 2;
}

/** zlib resets the checksum when an empty buffer has no memory behind it. */
function extend(checksum: number, bytes: RowKey): number {
  return bytes === EDGE || bytes.byteLength === 0 ? checksum : crc32(bytes, checksum);
}
