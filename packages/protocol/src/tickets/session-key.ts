/**
 * The system key under which the cluster stores the encryption key that hides session ids from clients. The value never
 * changes.
 */
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { protocolLimits } from "../limits.ts";

export const SESSION_KEY_KEY = `${SYSTEM_KEY_PREFIX}session-key`;

const VERSION = 1;
const { sessionKeyBytes } = protocolLimits;

export function encodeSessionKey(key: Uint8Array): Uint8Array {
  assert(key.byteLength === sessionKeyBytes, "a session key has its length");
  return encodeRow([VERSION, key]);
}

/** @throws DecodeError on anything that `encodeSessionKey` does not write */
export function decodeSessionKey(bytes: Uint8Array): Uint8Array {
  const row = decodeRow(bytes, sessionKeyBytes + 8);
  row.integer("version", VERSION, VERSION);
  const key = row.fixedBytes("key", sessionKeyBytes);
  row.end();
  return key;
}
