import { encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { protocolLimits } from "../limits.ts";

/**
 * The system key that lists the members known to understand references to blobs. While this key is absent, no entry
 * contains such a reference.
 */
export const LARGE_VALUE_MEMBERS_KEY = `${SYSTEM_KEY_PREFIX}large-value-members`;

const VERSION = 1;

/** @param peerIds up to `peersMax` */
export function encodeLargeValueMembers(peerIds: readonly string[]): Uint8Array {
  return encodeRow([VERSION, peerIds]);
}

/** Returns the peer ids, or `undefined` if the value is malformed or has another format version. */
export function decodeLargeValueMembers(bytes: Uint8Array): readonly string[] | undefined {
  return tryDecodeRow(bytes, limits.valueBytesMax, (row) => {
    row.integer("version", VERSION, VERSION);
    return row.list("peerIds", limits.peersMax, (items) => items.text("peerId", protocolLimits.peerIdBytesMax));
  });
}
