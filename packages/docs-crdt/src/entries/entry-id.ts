/**
 * The id of an entry determines its place in the sort order of a document. It consists of the key, a zero byte, a byte
 * for the kind (prefix deletion or value), and the author. All keys with a common prefix therefore form one range of
 * ids. The entries of one author for one key have the same id, and only the newest is kept. A U+0000 in a key is
 * escaped as the bytes 0, 255, which sort after every kind byte and before all other text.
 */
import { bytesToLatin1, bytesToText, joinBytes, latin1ToBytes, textToBytes } from "@aspenjs/runtime/internal";
import { KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { LAST } from "../rows/byte-order.ts";
import type { EntryBody } from "./entry.ts";

export interface IdRange {
  readonly from: Uint8Array;
  readonly before: Uint8Array;
}

const REVOCATION = 0;
const PREFIX_DELETION = 1;
const VALUE = 2;
const MARK_BYTES = 2;
const ESCAPED_ZERO = "\0\u00ff";

export function entryId({ author, key, content }: Pick<EntryBody, "author" | "key" | "content">): Uint8Array {
  if (content.kind === "revoke") return joinBytes([mark(REVOCATION), textToBytes(key)]);
  const kind = content.kind === "deletePrefix" ? PREFIX_DELETION : VALUE;
  return joinBytes([startOf(key), mark(kind), keyBytes(author)]);
}

/** Returns the bytes with which the ids of this key, and of all keys that start with it, begin. */
function startOf(key: string): Uint8Array {
  const bytes = textToBytes(key);
  return key.includes("\0") ? latin1ToBytes(bytesToLatin1(bytes).replaceAll("\0", ESCAPED_ZERO)) : bytes;
}

function mark(kind: number): Uint8Array {
  return Uint8Array.of(0, kind);
}

export function isValueId(id: Uint8Array): boolean {
  return id[0] !== 0 && id.at(-KEY_BYTES - 1) === VALUE;
}

export function isRevocationId(id: Uint8Array): boolean {
  return id[0] === 0 && id[1] === REVOCATION;
}

export function keyOfId(id: Uint8Array): string {
  const start = id.subarray(0, id.byteLength - KEY_BYTES - MARK_BYTES);
  if (!start.includes(0)) return bytesToText(start);
  return bytesToText(latin1ToBytes(bytesToLatin1(start).replaceAll(ESCAPED_ZERO, "\0")));
}

export function authorOfId(id: Uint8Array): KeyId {
  return keyText(id.subarray(-KEY_BYTES));
}

export const ALL_IDS: IdRange = { from: new Uint8Array(0), before: LAST };
export const REVOCATION_IDS: IdRange = { from: mark(REVOCATION), before: mark(PREFIX_DELETION) };

/** Returns the id range of the entries for one key, by all authors. */
export function keyRange(key: string): IdRange {
  return rangeOfKind(key, VALUE);
}

/** Returns the id range of all entries whose keys start with the prefix. It contains no revocations. */
export function prefixRange(prefix: string): IdRange {
  if (prefix === "") return { from: mark(PREFIX_DELETION), before: LAST };
  return { from: startOf(prefix), before: joinBytes([startOf(prefix), LAST]) };
}

/** Returns the id range of the deletions of exactly this prefix, by all authors. */
export function deletionRange(prefix: string): IdRange {
  return rangeOfKind(prefix, PREFIX_DELETION);
}

function rangeOfKind(key: string, kind: number): IdRange {
  return {
    from: joinBytes([startOf(key), mark(kind)]),
    before: joinBytes([startOf(key), mark(kind + 1)]),
  };
}
