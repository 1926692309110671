import { decodeRow, encodeRow } from "@aspenjs/codec";
import { tryDecode } from "@aspenjs/codec/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { Entry } from "../entries/entry.ts";
import { limits } from "../limits.ts";

/**
 * The value of an entry of a Yjs document: one whole update, or one part of an update that is too large for an entry.
 */
export interface UpdateSegment {
  readonly part: number;
  readonly partCount: number;
  readonly bytes: Uint8Array;
}

/** The bytes that the encoding adds to a segment: its two numbers, and the headers of the cells. */
const FRAME_BYTES = 16;
const SEGMENT_BYTES_MAX = limits.inlineBytesMax - FRAME_BYTES;
/** The size limit of one Yjs update. No release can read a larger one. */
export const UPDATE_BYTES_MAX = limits.mergedUpdatePartsMax * SEGMENT_BYTES_MAX;

export function encodeSegment({ part, partCount, bytes }: UpdateSegment): Uint8Array {
  return encodeRow([part, partCount, bytes]);
}

/** @throws DecodeError */
export function decodeSegment(value: Uint8Array): UpdateSegment {
  const row = decodeRow(value, limits.inlineBytesMax);
  const partCount = limits.mergedUpdatePartsMax;
  const part = row.integer("part", 0, partCount - 1);
  const segment = {
    part,
    partCount: row.integer("partCount", part + 1, partCount),
    bytes: row.bytes("bytes", SEGMENT_BYTES_MAX),
  };
  row.end();
  return segment;
}

/** Splits an update of up to `UPDATE_BYTES_MAX` into segments that each fit into an entry. */
export function segmentsOf(update: Uint8Array): readonly UpdateSegment[] {
  assert(update.byteLength <= UPDATE_BYTES_MAX, "a larger update is split before it is stored");
  const partCount = Math.max(1, Math.ceil(update.byteLength / SEGMENT_BYTES_MAX));
  return Array.from({ length: partCount }, (_, part) => {
    const start = part * SEGMENT_BYTES_MAX;
    return { part, partCount, bytes: update.subarray(start, start + SEGMENT_BYTES_MAX) };
  });
}

export function segmentIn({ content }: Entry): UpdateSegment | undefined {
  return content.kind === "put" ? tryDecode(decodeSegment, content.value) : undefined;
}

export function segmentKey(sessionPrefix: string, number: number): string {
  return sessionPrefix + String(number).padStart(8, "0");
}
