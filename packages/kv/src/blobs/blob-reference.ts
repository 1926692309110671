/**
 * A large value lies outside of the replicated state, as a blob. Its entry holds a reference, which is a text in place
 * of the value: `{"aspenBlob":1,"hash":"…","size":5242880}`. SQL and `kv get` of a state file show it as it is.
 *
 * Invariants
 * AB1  A reference has exactly one encoding, so equal values have equal references, and comparisons of values hold.
 * AB2  A stored value that looks like a reference is one. Clients store a user's value that looks like one as a blob,
 *      and nodes reject it from clients that do not know references.
 */
import type { ValueBlob } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";

/** The start of every reference to a blob. It is chosen so that an ordinary value is unlikely to begin like this. */
const START = '{"aspenBlob":1,"hash":"';
const MIDDLE = '","size":';
const SEQUENCE = ',"format":"sequence"';
const END = "}";
const HASH_DIGITS = 64;
/** The digits of the largest safe integer. */
const SIZE_DIGITS_MAX = 16;
const BYTES_MIN = START.length + HASH_DIGITS + MIDDLE.length + 1 + END.length;
const BYTES_MAX = BYTES_MIN + SIZE_DIGITS_MAX - 1 + SEQUENCE.length;
const PATTERN = /^\{"aspenBlob":1,"hash":"([0-9a-f]{64})","size":(0|[1-9][0-9]{0,15})(,"format":"sequence")?\}$/;
const START_BYTES = new TextEncoder().encode(START);
const NO_BYTES = new Uint8Array(0);
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** The bytes with which every blob reference begins. Searching for them finds references without decoding a command. */
export const VALUE_BLOB_START: Uint8Array = START_BYTES;

export function encodeValueBlob({ hash, byteLength, format }: ValueBlob): Uint8Array {
  const text = `${START}${hash}${MIDDLE}${byteLength}${format === undefined ? "" : SEQUENCE}${END}`;
  assert(PATTERN.test(text) && Number.isSafeInteger(byteLength), "a reference has a BLAKE3 hash and a size");
  return new TextEncoder().encode(text);
}

/**
 * Returns the blob that a value refers to, or `undefined` for an ordinary value. Most of those are ruled out by their
 * length.
 */
export function decodeValueBlob(value: Uint8Array): ValueBlob | undefined {
  const { byteLength } = value;
  if (byteLength < BYTES_MIN || byteLength > BYTES_MAX) return undefined;
  for (let index = 0; index < START_BYTES.byteLength; index += 1) {
    if (value[index] !== START_BYTES[index]) return undefined;
  }
  const [, hash, size, format] = PATTERN.exec(decoder.decode(value)) ?? [];
  if (hash === undefined || !Number.isSafeInteger(Number(size))) return undefined;
  return { hash, byteLength: Number(size), ...(format === undefined ? {} : { format: "sequence" }) };
}

/** The entry as applications see it: the reference to a large value is in `blob`, and `value` is empty. */
export function withValueBlob(entry: KeyValueEntry): KeyValueEntry {
  const blob = decodeValueBlob(entry.value);
  return blob === undefined ? entry : { ...entry, value: NO_BYTES, blob };
}

/** The prefix of the keys that refer to shared blobs. A blob ticket gets access to its blob through such a key. */
export const BLOB_SHARE_PREFIX = "blob-shares/";
