/**
 * Reads the frames (commits) of a whole segment, and decides from the bytes alone whether its end is a crash or damage.
 *
 * Only the last write of a log can be incomplete, because each write is durable before the next one begins. That write
 * replaces zeros, and a disk writes whole sectors. So an interrupted write leaves more sectors of zeros than the
 * frame's head counts, and no frame after it. Everything else that cannot be read is damage, and so is an end before
 * the one that the head records (LS7).
 */
import { isMarkedAt } from "./migrations/mark-frames.ts";
import {
  alignedOffset,
  FRAME_HEAD_BYTES,
  isZero,
  nextSector,
  readDurableEnd,
  readFrame,
  readFrameHead,
  readSegmentHead,
  SEGMENT_HEAD_BYTES,
  zeroSectorCount,
  type Frame,
  type FrameHead,
  type SegmentHead,
} from "./segment-format.ts";

export type SegmentEnd =
  /** Only zeros follow the last frame. */
  | { readonly kind: "clean" }
  /** A write that was never acknowledged left some of its bytes. */
  | { readonly kind: "interrupted" }
  /** The log continues in another segment. */
  | { readonly kind: "sealed" }
  | { readonly kind: "damaged"; readonly problem: string };

export interface ScannedSegment {
  readonly head: SegmentHead;
  /** Where the next frame would begin. */
  readonly endOffset: number;
  readonly end: SegmentEnd;
}

/**
 * Reads all frames of a segment, and classifies how it ends.
 * @param nextPosition where the next segment begins; `undefined` for the newest one
 * @param take called for each frame, in order
 * @returns `undefined` when the segment's head is damaged
 */
export function scanSegment(
  bytes: Buffer,
  nextPosition: number | undefined,
  take: (frame: Frame) => void,
): ScannedSegment | undefined {
  const head = readSegmentHead(bytes);
  if (head === undefined) return undefined;
  const stop = (nextPosition ?? Infinity) - head.position;
  let offset = SEGMENT_HEAD_BYTES;
  while (offset < stop) {
    const frameHead = readFrameHead(bytes, head, offset);
    if (frameHead?.kind === "seal") return { head, endOffset: offset, end: { kind: "sealed" } };
    const frame = frameHead === undefined ? undefined : readFrame(bytes, offset, frameHead);
    if (frame !== undefined) {
      take(frame);
      offset = alignedOffset(offset + frame.frameBytes);
    } else if (isMarkedAt(bytes, head, offset)) {
      offset = nextSector(offset) + FRAME_HEAD_BYTES;
    } else {
      return { head, endOffset: offset, end: classifyEnd(bytes, head, offset, frameHead) };
    }
  }
  return { head, endOffset: offset, end: { kind: "sealed" } };
}

/**
 * Decides whether the unreadable bytes at `offset` are a clean end, an interrupted write, or damage.
 * @param frameHead the head of the frame at `offset`, if that much can be read
 */
function classifyEnd(bytes: Buffer, head: SegmentHead, offset: number, frameHead: FrameHead | undefined): SegmentEnd {
  const room = bytes.byteLength - offset;
  // A crash cannot leave too little room here: the file is extended before each write, with space for a closing frame.
  if (room < (frameHead?.frameBytes ?? FRAME_HEAD_BYTES)) {
    return { kind: "damaged", problem: `the file was cut short to ${bytes.byteLength} bytes` };
  }
  const durableEnd = readDurableEnd(bytes);
  if (offset < durableEnd) {
    return {
      kind: "damaged",
      problem: `the frame at byte ${offset} is lost or damaged; it was durable up to ${durableEnd}`,
    };
  }
  if (isZero(bytes, offset, bytes.byteLength)) return { kind: "clean" };
  const later = laterFrame(bytes, head, offset + FRAME_HEAD_BYTES);
  if (later !== undefined) {
    return { kind: "damaged", problem: `the frame at byte ${offset} is damaged, and another one follows at ${later}` };
  }
  if (frameHead === undefined) {
    if (isZero(bytes, offset, Math.min(nextSector(offset), bytes.byteLength))) return { kind: "interrupted" };
    return { kind: "damaged", problem: `the head of the frame at byte ${offset} is damaged` };
  }
  const frame = bytes.subarray(offset, offset + frameHead.frameBytes);
  if (zeroSectorCount(frame, offset) > frameHead.zeroSectorCount) return { kind: "interrupted" };
  return { kind: "damaged", problem: `the frame at byte ${offset} does not match its checksum` };
}

function laterFrame(bytes: Buffer, head: SegmentHead, from: number): number | undefined {
  for (let at = from; at + FRAME_HEAD_BYTES <= bytes.byteLength; at += FRAME_HEAD_BYTES) {
    if (readFrameHead(bytes, head, at) !== undefined) return at;
  }
  return undefined;
}
