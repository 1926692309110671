import { crc32 } from "node:zlib";

/**
 * A sentinel key that stands for both the start and the end of the table. SQLite sorts numbers before blobs, so its row
 * is first.
 */
export const EDGE = 0;
export type RowKey = Uint8Array | typeof EDGE;

/** Returns the checksum of a key and its value. */
export function valueChecksum(key: RowKey, value: Uint8Array): number {
  return checksumOfPair(key, value);
}

/** Returns the checksum of a key and the next key, which proves that there is no row between them. */
export function linkChecksum(key: RowKey, next: RowKey): number {
  return ~checksumOfPair(key, next);
}

/** Returns a CRC-32 of both parts and their lengths. It is a signed integer, so that SQLite stores it in four bytes. */
function checksumOfPair(first: RowKey, second: RowKey): number {
  const seed = (lengthCode(first) * 65_537 + lengthCode(second)) >>> 0;
  return extend(extend(seed, first), second) | 0;
}

function lengthCode(bytes: RowKey): number {
  return bytes === EDGE ? 1 : bytes.byteLength + 2;
}

/**
 * Continues a CRC-32. Empty input is skipped, because zlib resets the checksum for a buffer that has no memory behind
 * it.
 */
function extend(checksum: number, bytes: RowKey): number {
  return bytes === EDGE || bytes.byteLength === 0 ? checksum : crc32(bytes, checksum);
}
