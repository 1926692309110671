/** The cells that messages about blobs have in common. */
import { limits } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { assert, hexToBytes } from "@aspenjs/runtime/internal";
import type { RowReader } from "@aspenjs/codec";
import { integerCell } from "../fields/scalars.ts";
import { encodeHex } from "../text/hex.ts";

const HASH_BYTES = 32;

/** Encodes the BLAKE3 hash of a blob, which is given in hex, as 32 bytes. */
export function blobHashCell(hash: string): Uint8Array {
  const bytes = Uint8Array.from(hexToBytes(hash));
  assert(bytes.byteLength === HASH_BYTES, "the hash of a blob has 64 hexadecimal digits");
  return bytes;
}

/** @throws DecodeError */
export function readBlobHash(row: RowReader): string {
  return encodeHex(row.fixedBytes("hash", HASH_BYTES));
}

export function blobCells({ hash, byteLength }: ValueBlob): [Uint8Array, number] {
  return [blobHashCell(hash), integerCell("the size of a blob", byteLength, 0, limits.blobBytesMax)];
}

/** @throws DecodeError */
export function readBlob(row: RowReader): ValueBlob {
  return { hash: readBlobHash(row), byteLength: row.integer("byteLength", 0, limits.blobBytesMax) };
}
