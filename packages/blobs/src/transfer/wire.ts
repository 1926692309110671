/**
 * Encodes the frames of `/aspen/blobs/1`, each of which is one chunk of a transport stream. Section 4 of SPEC.md
 * describes them.
 */
import { decodeRow, DecodeError, encodeRow } from "@aspenjs/codec";
import { AspenError } from "@aspenjs/runtime";
import { concatBytes, ERROR_CODES } from "@aspenjs/runtime/internal";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { hashBytes, hashText, type BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { rangesToCells, readRanges } from "../tree/range-row.ts";

/** The protocol of a `BlobExchange`. The gate of its transport must let peers use it. */
export const BLOBS_PROTOCOL = "/aspen/blobs/1";
/** The size of the header of a content frame: one byte for its kind, and eight for the size of the blob. */
export const SLICE_HEAD_BYTES = 9;
const REFUSAL = 0;
const SLICE = 1;
const PARTS = 2;
const MESSAGE_BYTES_MAX = 4_096;

export interface SliceRequest {
  readonly hash: BlobHash;
  readonly ranges: GroupRanges;
  /** Whether to also send the last 16 KiB group of the blob, whose hash path proves the blob's size. */
  readonly withLast: boolean;
}

export type ResponseFrame =
  | { readonly kind: "refusal"; readonly error: AspenError }
  /** Says that the provider has only these groups of the blob. The content that follows is limited to them. */
  | { readonly kind: "parts"; readonly byteLength: number; readonly parts: GroupRanges }
  | { readonly kind: "slice"; readonly byteLength: number; readonly slice: Uint8Array };

export function encodeSliceRequest({ hash, ranges, withLast }: SliceRequest): Uint8Array {
  return encodeRow([hashBytes(hash), withLast, ...rangesToCells(ranges)]);
}

/** @throws DecodeError */
export function decodeSliceRequest(bytes: Uint8Array): SliceRequest {
  const row = decodeRow(bytes, limits.requestBytesMax);
  const hash = hashText(row.fixedBytes("hash", HASH_BYTES));
  const withLast = row.boolean("withLast");
  if (row.remaining > 2 * limits.rangesMax) throw new DecodeError(`a request has more than ${limits.rangesMax} ranges`);
  return { hash, withLast, ranges: readRanges(row) };
}

/** Returns the groups that a request selects in a blob of this size. Sender and receiver both compute this. */
export function selectedGroups(byteLength: number, { ranges, withLast }: Omit<SliceRequest, "hash">): GroupRanges {
  const count = groupCountOf(byteLength);
  const selected = new GroupRanges();
  for (const { start, end } of ranges) selected.add({ start, end: Math.min(end, count) });
  if (withLast) selected.add({ start: count - 1, end: count });
  return selected;
}

export function writeSliceHead(frame: Uint8Array, byteLength: number): void {
  const view = new DataView(frame.buffer, frame.byteOffset);
  view.setUint8(0, SLICE);
  view.setBigUint64(1, BigInt(byteLength));
}

export function encodeParts(byteLength: number, parts: GroupRanges): Uint8Array {
  return withKind(PARTS, encodeRow([byteLength, ...rangesToCells(parts)]));
}

export function encodeRefusal({ code, message }: AspenError): Uint8Array {
  return withKind(REFUSAL, encodeRow([code, message.slice(0, MESSAGE_BYTES_MAX / 4)]));
}

function withKind(kind: number, row: Uint8Array): Uint8Array {
  return concatBytes([Uint8Array.of(kind), row]);
}

/** @throws DecodeError */
export function decodeResponse(frame: Uint8Array): ResponseFrame {
  if (frame[0] === REFUSAL) {
    const row = decodeRow(frame.subarray(1), 2 * MESSAGE_BYTES_MAX);
    const code = row.word("code", ERROR_CODES);
    const error = new AspenError(code, row.text("message", MESSAGE_BYTES_MAX));
    row.end();
    return { kind: "refusal", error };
  }
  if (frame[0] === PARTS) {
    const row = decodeRow(frame.subarray(1), limits.requestBytesMax);
    const byteLength = row.integer("byteLength", 0, limits.blobBytesMax);
    if (row.remaining > 2 * limits.rangesMax) throw new DecodeError(`more than ${limits.rangesMax} parts`);
    return { kind: "parts", byteLength, parts: readRanges(row) };
  }
  if (frame[0] !== SLICE || frame.byteLength < SLICE_HEAD_BYTES) throw new DecodeError("a frame of an unknown kind");
  const claimed = new DataView(frame.buffer, frame.byteOffset).getBigUint64(1);
  if (claimed > limits.blobBytesMax) throw new DecodeError(`a blob of ${claimed} bytes exceeds the maximum size`);
  return { kind: "slice", byteLength: Number(claimed), slice: frame.subarray(SLICE_HEAD_BYTES) };
}
