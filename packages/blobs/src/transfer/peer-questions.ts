/** Encodes the requests of `/aspen/blobs/1` that have a single short response instead of a stream of content. */
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { BLOB_FORMATS, hashBytes, hashText, type BlobHash, type BlobReference } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobStatus } from "../store/blob-store.ts";

export type PeerQuestion =
  | { readonly kind: "status"; readonly hashes: readonly BlobHash[] }
  | { readonly kind: "push"; readonly reference: BlobReference }
  /** Tells a provider that the sender of this request has received wrong content of the blob from it. */
  | { readonly kind: "doubt"; readonly hash: BlobHash };

const KINDS = ["status", "push", "doubt"] as const;
const STATES = ["absent", "partial", "complete"] as const;

export function encodeQuestion(question: PeerQuestion): Uint8Array {
  if (question.kind === "status") return encodeRow([question.kind, question.hashes.map(hashBytes)]);
  if (question.kind === "doubt") return encodeRow([question.kind, hashBytes(question.hash)]);
  const { hash, format } = question.reference;
  return encodeRow([question.kind, hashBytes(hash), format]);
}

/** @throws AspenError `invalid_request` */
export function decodeQuestion(bytes: Uint8Array): PeerQuestion {
  return decoded(bytes, (row) => {
    const kind = row.word("kind", KINDS);
    if (kind === "status") return { kind, hashes: row.list("hashes", limits.askedHashesMax, readHash) };
    if (kind === "doubt") return { kind, hash: readHash(row) };
    return { kind, reference: { hash: readHash(row), format: row.word("format", BLOB_FORMATS) } };
  });
}

export function encodeStatuses(statuses: readonly BlobStatus[]): Uint8Array {
  return encodeRow(
    statuses.map((status): Row => {
      if (status.kind === "absent") return [status.kind];
      return status.kind === "complete"
        ? [status.kind, status.byteLength]
        : [status.kind, status.byteLength, status.syncedGroups];
    }),
  );
}

/** @throws AspenError `invalid_request` */
export function decodeStatuses(bytes: Uint8Array, count: number): readonly BlobStatus[] {
  return decoded(bytes, (row) => {
    const statuses: BlobStatus[] = [];
    while (row.remaining > 0 && statuses.length < count) statuses.push(readWhole(row.row("status"), readStatus));
    if (statuses.length < count) throw new DecodeError("statuses are missing");
    return statuses;
  });
}

function readStatus(row: RowReader): BlobStatus {
  const kind = row.word("kind", STATES);
  if (kind === "absent") return { kind };
  const byteLength = row.integer("byteLength", 0, limits.blobBytesMax);
  return kind === "complete" ? { kind, byteLength } : { kind, byteLength, syncedGroups: row.integer("syncedGroups") };
}

function readHash(row: RowReader): BlobHash {
  return hashText(row.fixedBytes("hash", HASH_BYTES));
}

function decoded<Value>(bytes: Uint8Array, read: (row: RowReader) => Value): Value {
  const decode = (): Value => readWhole(decodeRow(bytes, limits.requestBytesMax), read);
  return mustDecode(decode, bytes, "invalid_request", (reason) => `a malformed message about blobs: ${reason}`);
}

/** Reads a row with `read`, and rejects it if cells are left over, which would belong to another version. */
function readWhole<Value>(row: RowReader, read: (row: RowReader) => Value): Value {
  const value = read(row);
  row.end();
  return value;
}
