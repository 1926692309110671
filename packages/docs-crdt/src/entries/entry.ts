/**
 * Encodes, decodes and signs entries. An entry has exactly one encoding (DE1 of SPEC.md), and its signature is valid
 * for one document only (DE2).
 */
import { DecodeError, decodeRow, encodeRow, type Cell, type Row, type RowReader } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import type { SigningKey } from "@aspenjs/protocol";
import { SIGNATURE_BYTES } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, hexToBytes, utf8ByteLength } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { copyGrant, grantCell, readGrant, type Grant } from "../grants/grant.ts";
import { isKeyId, KEY_BYTES, keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";

/** What an entry does to its key. */
export type EntryContent =
  | { readonly kind: "put"; readonly value: Uint8Array }
  /** A value that lies in a blob store. */
  | { readonly kind: "blob"; readonly hash: string; readonly byteLength: number }
  | { readonly kind: "delete" }
  /** Deletes every older entry whose key starts with the key of this one. */
  | { readonly kind: "deletePrefix" }
  /** Ends the grants of the author that `key` names. Entries of that author with a later time are invalid. */
  | { readonly kind: "revoke"; readonly keepUntilUs: number };

export type EntryKind = EntryContent["kind"];

export interface EntryBody {
  readonly author: KeyId;
  readonly key: string;
  /** Microseconds since 1970 by the hybrid logical clock of the author. */
  readonly timeUs: number;
  readonly content: EntryContent;
  /** The grant that allows the author this write. A revocation has none, because the document's own key signs it. */
  readonly grant: Grant | undefined;
}

/** One write to a document, signed by its author. */
export interface Entry extends EntryBody {
  readonly signature: Uint8Array;
}

/** An entry together with its canonical encoding and the hash of that encoding. */
export interface SignedEntry {
  readonly entry: Entry;
  readonly bytes: Uint8Array;
  readonly hash: Uint8Array;
}

const KINDS: readonly EntryKind[] = ["put", "blob", "delete", "deletePrefix", "revoke"];
export const HASH_BYTES = 32;

export function signEntry(signer: SigningKey, document: KeyId, body: EntryBody): SignedEntry {
  return toSigned({ ...body, signature: signer.sign(signedRow(document, body)) });
}

/** Returns the row that the author signs. It includes the document's id, so that the entry is valid in no other. */
export function signedRow(document: KeyId, body: EntryBody): Row {
  return ["aspen document entry", keyBytes(document), ...bodyCells(body)];
}

export function toSigned(entry: Entry): SignedEntry {
  const bytes = encodeEntry(entry);
  return { entry, bytes, hash: hashEntry(bytes) };
}

/** Returns an entry that shares no bytes with a store, so that the caller may change it. */
export function copyEntry({ author, key, timeUs, content, grant, signature }: Entry): Entry {
  return {
    author,
    key,
    timeUs,
    content: content.kind === "put" ? { kind: "put", value: new Uint8Array(content.value) } : content,
    grant: grant && copyGrant(grant),
    signature: new Uint8Array(signature),
  };
}

export function hashEntry(bytes: Uint8Array): Uint8Array {
  return sha256(bytes);
}

export function encodeEntry(entry: Entry): Uint8Array {
  return encodeRow([...bodyCells(entry), entry.signature]);
}

function bodyCells({ author, key, timeUs, content, grant }: EntryBody): Row {
  return [
    content.kind,
    keyBytes(author),
    key,
    timeUs,
    contentCell(content),
    grant === undefined ? null : grantCell(grant),
  ];
}

function contentCell(content: EntryContent): Cell {
  if (content.kind === "put") return content.value;
  if (content.kind === "blob") return [hexToBytes(content.hash), content.byteLength];
  return content.kind === "revoke" ? content.keepUntilUs : null;
}

/** @throws DecodeError */
export function decodeEntry(bytes: Uint8Array): SignedEntry {
  const row = decodeRow(bytes, limits.entryBytesMax);
  const kind = row.word("kind", KINDS);
  const author = keyText(row.fixedBytes("author", KEY_BYTES));
  const key = row.text("key", limits.keyBytesMax);
  const timeUs = row.integer("timeUs");
  const content = readContent(row, kind);
  const grant = row.optional((cells) => readGrant(cells, author));
  const signature = row.fixedBytes("signature", SIGNATURE_BYTES);
  row.end();
  const problem = keyProblem(kind, key);
  if (problem !== undefined) throw new DecodeError(problem);
  if ((kind === "revoke") !== (grant === undefined)) throw new DecodeError("row.grant: only a revocation has none");
  return { entry: { author, key, timeUs, content, grant, signature }, bytes, hash: hashEntry(bytes) };
}

/**
 * Decodes an entry from this replica's own store, where malformed bytes mean damage.
 * @throws AspenError `corrupt`
 */
export function storedEntry(bytes: Uint8Array): SignedEntry {
  return mustDecode(decodeEntry, bytes, "corrupt", (why) => `the document holds a damaged entry: ${why}`);
}

function readContent(row: RowReader, kind: EntryKind): EntryContent {
  if (kind === "put") return { kind, value: row.bytes("value", limits.inlineBytesMax) };
  if (kind === "revoke") return { kind, keepUntilUs: row.integer("keepUntilUs") };
  if (kind === "blob") {
    const blob = row.row("blob");
    const name = bytesToHex(blob.fixedBytes("hash", HASH_BYTES));
    const byteLength = blob.integer("byteLength", limits.inlineBytesMax + 1, limits.blobBytesMax);
    blob.end();
    return { kind, hash: name, byteLength };
  }
  if (row.any("content") !== null) throw new DecodeError("row.content: a deletion has none");
  return { kind };
}

function keyProblem(kind: EntryKind, key: string): string | undefined {
  if (kind === "revoke") return isKeyId(key) ? undefined : "the key of a revocation is the id of an author";
  if (key === "" && kind !== "deletePrefix") return "a key must not be empty";
  if (key.startsWith("\0")) return "a key must not start with U+0000";
  if (!key.isWellFormed()) return "a key must not hold an unpaired surrogate";
  return undefined;
}

/** @throws AspenError `invalid_request` or `key_too_large` */
export function assertKey(kind: EntryKind, key: string): void {
  const problem = keyProblem(kind, key);
  if (problem !== undefined) throw new AspenError("invalid_request", problem);
  const size = utf8ByteLength(key);
  if (size > limits.keyBytesMax) {
    const details = { size, max: limits.keyBytesMax };
    throw new AspenError("key_too_large", `a key of ${size} bytes exceeds ${limits.keyBytesMax}`, { details });
  }
}
