/**
 * Streams of content between a client and a node over `/aspen/values/1`. SPEC.md, section 10. The header says what the
 * client wants. The client's chunks are content, those of the node begin with one byte for their kind.
 */
import { limits } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { integerCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import type { Permission } from "../operations/operation.ts";
import { blobCells, readBlob } from "./blob-cells.ts";

/** A request to read a range of a blob, counted in groups of 16 KiB. See the SPEC.md of `@aspenjs/blobs`. */
export interface ReadBlobStream {
  readonly kind: "read";
  readonly blob: ValueBlob;
  readonly startGroup: number;
  readonly endGroup: number;
}

/** The client sends content, which the node stores on several members. */
export interface WriteBlobStream {
  readonly kind: "write";
  /** 16 random bytes. After a lost connection, the client sends the same id to resume the upload. */
  readonly uploadId: Uint8Array;
  /** The size of the content, if the client knows it in advance. */
  readonly byteLength: number | undefined;
  /** The content is an index with the files of a directory, as the SPEC.md of `@aspenjs/blobs` says. */
  readonly isDirectory: boolean;
}

export type BlobStreamRequest = ReadBlobStream | WriteBlobStream;

/**
 * The permissions for reading and writing blobs. The node checks a ticket's key prefixes in the handler, because it
 * must first look up which keys refer to the blob.
 */
export const BLOB_STREAMS: Readonly<Record<BlobStreamRequest["kind"], Permission<BlobStreamRequest>>> = {
  read: { access: "read", scope: () => "filteredByHandler" },
  write: { access: "write", scope: () => "filteredByHandler" },
};

export type BlobStreamEvent =
  /** A keep-alive event: the node is busy with the request, and has nothing else to send. */
  | { readonly kind: "working" }
  /** The next bytes of the slice, which is the requested content together with the hashes that verify it. */
  | { readonly kind: "slice"; readonly bytes: Uint8Array }
  /** The node has received this many bytes of the upload. The client continues from there. */
  | { readonly kind: "received"; readonly byteLength: number }
  /** The content that the client has sent is durable on enough members. */
  | { readonly kind: "stored"; readonly blob: ValueBlob };

const READ = 0;
const WRITE = 1;
const WORKING = 0;
const SLICE = 1;
const STORED = 2;
const RECEIVED = 3;
const GROUP_BYTES = 16_384;
const GROUPS_MAX = limits.blobBytesMax / GROUP_BYTES;

/** The number of bytes that precede the slice in a `slice` event. */
export const SLICE_EVENT_HEAD_BYTES = 1;

export function encodeBlobStreamRequest(request: BlobStreamRequest): Uint8Array {
  if (request.kind === "write") {
    return encodeRow([WRITE, request.uploadId, request.byteLength ?? null, request.isDirectory]);
  }
  const { blob, startGroup, endGroup } = request;
  assert(startGroup < endGroup, "a client reads at least one group");
  return encodeRow([READ, ...blobCells(blob), startGroup, integerCell("a group", endGroup, 1, GROUPS_MAX)]);
}

/** @throws DecodeError */
export function decodeBlobStreamRequest(bytes: Uint8Array): BlobStreamRequest {
  const row = decodeRow(bytes, protocolLimits.blobRequestBytesMax);
  let request: BlobStreamRequest;
  if (row.integer("kind", READ, WRITE) === WRITE) {
    const uploadId = row.fixedBytes("uploadId", protocolLimits.uploadIdBytes);
    const byteLength = row.optional((cells) => cells.integer("byteLength", 0, limits.blobBytesMax));
    request = { kind: "write", uploadId, byteLength, isDirectory: row.boolean("isDirectory") };
  } else {
    const blob = readBlob(row);
    const startGroup = row.integer("startGroup", 0, GROUPS_MAX - 1);
    request = { kind: "read", blob, startGroup, endGroup: row.integer("endGroup", startGroup + 1, GROUPS_MAX) };
  }
  row.end();
  return request;
}

export function encodeBlobStreamEvent(event: Exclude<BlobStreamEvent, { readonly kind: "slice" }>): Uint8Array {
  if (event.kind === "working") return Uint8Array.of(WORKING);
  if (event.kind === "received") return Uint8Array.of(RECEIVED, ...encodeRow([event.byteLength]));
  return Uint8Array.of(STORED, ...encodeRow(blobCells(event.blob)));
}

/**
 * Turns a frame into a `slice` event in place. The frame must have `SLICE_EVENT_HEAD_BYTES` unused bytes at its start.
 */
export function markSliceEvent(frame: Uint8Array): void {
  frame[0] = SLICE;
}

/** @throws DecodeError */
export function decodeBlobStreamEvent(chunk: Uint8Array): BlobStreamEvent {
  const [kind] = chunk;
  if (kind === SLICE) return { kind: "slice", bytes: chunk.subarray(SLICE_EVENT_HEAD_BYTES) };
  if (kind === WORKING && chunk.byteLength === 1) return { kind: "working" };
  if (kind !== STORED && kind !== RECEIVED) throw new DecodeError("an event of an unknown kind");
  const row = decodeRow(chunk.subarray(1), protocolLimits.blobRequestBytesMax);
  const event: BlobStreamEvent =
    kind === STORED
      ? { kind: "stored", blob: readBlob(row) }
      : { kind: "received", byteLength: row.integer("byteLength", 0, limits.blobBytesMax) };
  row.end();
  return event;
}
