/**
 * Earlier releases recorded that frames are durable by writing a frame of the kind `mark` after them. A mark begins a
 * sector, and stores the end of the last frame in place of a number of rows. The durable end in the segment's head has
 * replaced marks, and those releases ignore it.
 */
import {
  FRAME_HEAD_BYTES,
  isZero,
  nextSector,
  readFrameHead,
  writeFrameHead,
  type SegmentHead,
} from "../segment-format.ts";

/** Whether only zeros follow `offset` up to the next sector, and that sector begins with a mark for this offset. */
export function isMarkedAt(bytes: Buffer, head: SegmentHead, offset: number): boolean {
  const at = nextSector(offset);
  const mark = readFrameHead(bytes, head, at);
  return mark?.kind === "mark" && mark.count === offset && isZero(bytes, offset, at);
}

/** Encodes a mark for the frames up to `endOffset`. Only tests of old logs use this. */
export function writeMark(segment: SegmentHead, endOffset: number): Buffer {
  const bytes = Buffer.alloc(FRAME_HEAD_BYTES);
  writeFrameHead(bytes, segment, nextSector(endOffset), { kind: "mark", headerBytes: 0, count: endOffset });
  return bytes;
}
