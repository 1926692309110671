import { limits, SYSTEM_KEY_PREFIX } from "@aspenjs/api";
import { encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import { protocolLimits } from "../limits.ts";

/** The members that are known to understand references to blobs. Without this key, no entry holds one. */
export const LARGE_VALUE_MEMBERS_KEY = `${SYSTEM_KEY_PREFIX}large-value-members`;

const VERSION = 1;

/** @param peerIds up to `peersMax` */
export function encodeLargeValueMembers(peerIds: readonly string[]): Uint8Array {
  return encodeRow([VERSION, peerIds]);
}

/** `undefined` for a value of another version. */
export function decodeLargeValueMembers(bytes: Uint8Array): readonly string[] | undefined {
  return tryDecodeRow(bytes, limits.valueBytesMax, (row) => {
    row.integer("version", VERSION, VERSION);
    return row.list("peerIds", limits.peersMax, (items) => items.text("peerId", protocolLimits.peerIdBytesMax));
  });
}
