/**
 * Records which document a key was imported from, in one system entry for each imported key. The key and this entry are
 * written together, so their revisions are equal until the key is changed in this cluster.
 */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { keyIdCell, readKeyId } from "./document-cells.ts";

const VERSION = 1;

/**
 * Returns the system key that records the origin of `key`. It contains a hash, because prefix and key could be too
 * long.
 */
export function keyOriginKey(key: string): string {
  return `${SYSTEM_KEY_PREFIX}key-origins/${bytesToHex(sha256(key))}`;
}

export function encodeKeyOrigin(documentId: string): Uint8Array {
  return encodeRow([VERSION, keyIdCell(documentId)]);
}

/** @returns the id of the document @throws DecodeError on anything that `encodeKeyOrigin` does not write */
export function decodeKeyOrigin(bytes: Uint8Array): string {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const documentId = readKeyId(row, "documentId");
  row.end();
  return documentId;
}
