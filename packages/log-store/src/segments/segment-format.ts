/**
 * The bytes of a segment. The log is one stream of bytes, cut into files. A segment has a head, then frames. A frame is the
 * effect of one commit: the header after it, and its rows.
 *
 * All numbers are little-endian. A position counts from the start of the stream.
 *
 *   segment head  magic (8), version (4), salt (4), position of the segment (8), CRC-32 of these 24 bytes (4), zeros (4),
 *                 the offset up to which the segment is known to be durable (8), its CRC-32 (4), zeros up to 64
 *   frame head    CRC-32 of the 28 bytes that follow, beginning with the salt (4), bytes of the frame (4), position of the
 *                 frame (8), CRC-32 of the body (4), bytes of the header (2), kind (2), number of rows (4), number of
 *                 sectors that are zero (4)
 *   body          the header of `encodeHeader`, then for each row its index (8), its length (4) and its bytes
 *
 * A frame begins at a multiple of 32 bytes, so its head lies in one sector. Kinds of frames:
 *
 *   1 commit      as above
 *   2 seal        the log continues in another segment, which begins at this position
 *   3 mark        all frames before it are durable. It is read but no longer written: see `migrations/mark-frames.ts`
 *
 * Invariant:
 *   LS1  A frame is read only if its checksums are right, and only at the position for which it was written.
 */
import { crc32 } from "node:zlib";
import type { LogIndex } from "@aspenjs/ports";
import type { StoredRow } from "../rows/stored-row.ts";

export const SEGMENT_HEAD_BYTES = 64;
export const FRAME_HEAD_BYTES = 32;
export const ROW_HEAD_BYTES = 12;
/** The smallest unit that disks write as a whole. */
export const SECTOR_BYTES = 512;
const MAGIC = Buffer.from("aspenlog");
const VERSION = 1;
const CHECKED_HEAD_BYTES = 24;

export const DURABLE_END_OFFSET = 32;
const DURABLE_END_BYTES = 8;

const KINDS = ["commit", "seal", "mark"] as const;
type FrameKind = (typeof KINDS)[number];

export interface SegmentHead {
  /**
   * A number that is mixed into the checksums of frames. It differs between logs, so that a frame of another log is
   * refused.
   */
  readonly salt: number;
  /** The position of the segment's first byte. */
  readonly position: number;
}

export function writeSegmentHead(target: Buffer, { salt, position }: SegmentHead): void {
  MAGIC.copy(target, 0);
  target.writeUInt32LE(VERSION, 8);
  target.writeUInt32LE(salt, 12);
  target.writeDoubleLE(position, 16);
  target.writeUInt32LE(crc32(target.subarray(0, CHECKED_HEAD_BYTES)), CHECKED_HEAD_BYTES);
}

/** Reads the head of a segment file. Returns `undefined` if it is damaged, or of another format. */
export function readSegmentHead(bytes: Buffer): SegmentHead | undefined {
  if (bytes.byteLength < SEGMENT_HEAD_BYTES || !bytes.subarray(0, MAGIC.byteLength).equals(MAGIC)) return undefined;
  if (crc32(bytes.subarray(0, CHECKED_HEAD_BYTES)) !== bytes.readUInt32LE(CHECKED_HEAD_BYTES)) return undefined;
  if (bytes.readUInt32LE(8) !== VERSION) return undefined;
  const position = bytes.readDoubleLE(16);
  return Number.isSafeInteger(position) && position >= 0 ? { salt: bytes.readUInt32LE(12), position } : undefined;
}

/** Encodes the record of how far a segment is durable, which goes to `DURABLE_END_OFFSET`. */
export function encodeDurableEnd(offset: number): Buffer {
  const bytes = Buffer.alloc(DURABLE_END_BYTES + 4);
  bytes.writeDoubleLE(offset);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, DURABLE_END_BYTES)), DURABLE_END_BYTES);
  return bytes;
}

/**
 * Returns the offset up to which the segment's head says that it is durable. It returns 0 for a missing or damaged
 * record, so that the frames are verified without it.
 */
export function readDurableEnd(segment: Buffer): number {
  const bytes = segment.subarray(DURABLE_END_OFFSET, DURABLE_END_OFFSET + DURABLE_END_BYTES);
  return crc32(bytes) === segment.readUInt32LE(DURABLE_END_OFFSET + DURABLE_END_BYTES) ? bytes.readDoubleLE(0) : 0;
}

/** Where the next frame begins when the last one ends at `offset`. */
export function alignedOffset(offset: number): number {
  return Math.ceil(offset / FRAME_HEAD_BYTES) * FRAME_HEAD_BYTES;
}

export function frameByteLength(header: Uint8Array, rows: readonly StoredRow[]): number {
  let bytes = FRAME_HEAD_BYTES + header.byteLength;
  for (const row of rows) bytes += ROW_HEAD_BYTES + row.bytes.byteLength;
  return bytes;
}

/** Fills `target` with a frame that begins at `offset` of its segment. `target` has exactly `frameByteLength` bytes. */
export function writeFrame(
  target: Buffer,
  segment: SegmentHead,
  offset: number,
  header: Uint8Array,
  rows: readonly StoredRow[],
): void {
  const fields = new DataView(target.buffer, target.byteOffset, target.byteLength);
  target.set(header, FRAME_HEAD_BYTES);
  let at = FRAME_HEAD_BYTES + header.byteLength;
  for (const { index, bytes } of rows) {
    fields.setFloat64(at, index, true);
    fields.setUint32(at + 8, bytes.byteLength, true);
    target.set(bytes, at + ROW_HEAD_BYTES);
    at += ROW_HEAD_BYTES + bytes.byteLength;
  }
  writeFrameHead(target, segment, offset, { kind: "commit", headerBytes: header.byteLength, count: rows.length });
}

/** Encodes a seal: the last frame of a segment, which says that the log continues in a new segment at this position. */
export function writeSeal(segment: SegmentHead, offset: number): Buffer {
  const bytes = Buffer.alloc(FRAME_HEAD_BYTES);
  writeFrameHead(bytes, segment, offset, { kind: "seal", headerBytes: 0, count: 0 });
  return bytes;
}

export function nextSector(endOffset: number): number {
  return (Math.floor(endOffset / SECTOR_BYTES) + 1) * SECTOR_BYTES;
}

export function writeFrameHead(
  frame: Buffer,
  { salt, position }: SegmentHead,
  offset: number,
  { kind, headerBytes, count }: { readonly kind: FrameKind; readonly headerBytes: number; readonly count: number },
): void {
  const { buffer, byteOffset, byteLength } = frame;
  const head = new DataView(buffer, byteOffset, FRAME_HEAD_BYTES);
  head.setUint32(4, byteLength, true);
  head.setFloat64(8, position + offset, true);
  head.setUint32(16, crc32(new Uint8Array(buffer, byteOffset + FRAME_HEAD_BYTES, byteLength - FRAME_HEAD_BYTES)), true);
  head.setUint16(20, headerBytes, true);
  head.setUint16(22, KINDS.indexOf(kind) + 1, true);
  head.setUint32(24, count, true);
  head.setUint32(28, zeroSectorCount(frame, offset), true);
  head.setUint32(0, crc32(new Uint8Array(buffer, byteOffset + 4, FRAME_HEAD_BYTES - 4), salt), true);
}

/**
 * Counts the sectors of a frame, after its first one, that hold only zeros. The frame's head stores this count, because
 * an interrupted write leaves sectors of zeros too, and shows as a higher count.
 */
export function zeroSectorCount(frame: Buffer, offset: number): number {
  let count = 0;
  for (let at = SECTOR_BYTES - (offset % SECTOR_BYTES); at < frame.byteLength; at += SECTOR_BYTES) {
    if (frame[at] === 0 && isZero(frame, at, Math.min(frame.byteLength, at + SECTOR_BYTES))) count += 1;
  }
  return count;
}

const ZEROS = Buffer.alloc(65_536);

export function isZero(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at += ZEROS.byteLength) {
    const partEnd = Math.min(end, at + ZEROS.byteLength);
    if (bytes.compare(ZEROS, 0, partEnd - at, at, partEnd) !== 0) return false;
  }
  return true;
}

export interface FrameHead {
  readonly kind: FrameKind;
  readonly frameBytes: number;
  readonly bodyChecksum: number;
  readonly headerBytes: number;
  /** The number of rows in the frame. In a frame of kind `mark`, it is the offset at which the previous frame ends. */
  readonly count: number;
  readonly zeroSectorCount: number;
}

/**
 * Reads the head of a frame. Returns `undefined` unless its checksum is right and it was written for this position
 * (LS1).
 */
export function readFrameHead(bytes: Buffer, segment: SegmentHead, offset: number): FrameHead | undefined {
  const end = offset + FRAME_HEAD_BYTES;
  if (end > bytes.byteLength || bytes.readDoubleLE(offset + 8) !== segment.position + offset) return undefined;
  if (crc32(bytes.subarray(offset + 4, end), segment.salt) !== bytes.readUInt32LE(offset)) return undefined;
  const kind = KINDS[bytes.readUInt16LE(offset + 22) - 1];
  const frameBytes = bytes.readUInt32LE(offset + 4);
  if (kind === undefined || frameBytes < FRAME_HEAD_BYTES) return undefined;
  return {
    kind,
    frameBytes,
    bodyChecksum: bytes.readUInt32LE(offset + 16),
    headerBytes: bytes.readUInt16LE(offset + 20),
    count: bytes.readUInt32LE(offset + 24),
    zeroSectorCount: bytes.readUInt32LE(offset + 28),
  };
}

export interface FrameRow {
  readonly index: LogIndex;
  /** The offset of the row's bytes within the segment. */
  readonly offset: number;
  readonly byteLength: number;
}

export interface Frame {
  readonly offset: number;
  readonly frameBytes: number;
  readonly headerBytes: number;
  readonly rows: readonly FrameRow[];
}

/** Reads the body of a commit's frame. Returns `undefined` if it is damaged or incomplete. */
export function readFrame(bytes: Buffer, offset: number, head: FrameHead): Frame | undefined {
  const { frameBytes, headerBytes } = head;
  const end = offset + frameBytes;
  if (head.kind !== "commit") return undefined;
  const bodyAt = offset + FRAME_HEAD_BYTES;
  if (end > bytes.byteLength || crc32(bytes.subarray(bodyAt, end)) !== head.bodyChecksum) return undefined;
  let at = bodyAt + headerBytes;
  const rows: FrameRow[] = [];
  while (rows.length < head.count) {
    if (at + ROW_HEAD_BYTES > end) return undefined;
    const row = { index: bytes.readDoubleLE(at), offset: at + ROW_HEAD_BYTES, byteLength: bytes.readUInt32LE(at + 8) };
    if (!Number.isSafeInteger(row.index) || row.index < 1) return undefined;
    at = row.offset + row.byteLength;
    rows.push(row);
  }
  return at === end ? { offset, frameBytes, headerBytes, rows } : undefined;
}
