/**
 * Appends commits ("frames") to the newest segment file, and begins new segments. A full segment is "sealed" by a last
 * frame, which says that another segment follows.
 *
 * Invariants:
 *   LS4  A segment has its name only when its head and its first frame are durable. So a crash cannot leave a segment
 *        with an incomplete start.
 *   LS5  Before the first commit in a new segment is acknowledged, the one before it is sealed. So a lost segment is
 *        noticed.
 */
import { isMainThread } from "node:worker_threads";
import type { Logger } from "@aspenjs/runtime";
import { outlastShortage, rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { SpareBuffers } from "../rows/spare-buffers.ts";
import type { StoredRow } from "../rows/stored-row.ts";
import { DiskSpeed } from "./disk-speed.ts";
import { NextSegment } from "./next-segment.ts";
import { SegmentFile } from "./segment-file.ts";
import {
  alignedOffset,
  frameByteLength,
  SEGMENT_HEAD_BYTES,
  writeFrame,
  writeSeal,
  writeSegmentHead,
} from "./segment-format.ts";
import { segmentPath, STAGED_SUFFIX } from "./segment-log.ts";

/**
 * This much of the file stays free after each write of entries, so that a purge can still be written when the disk is
 * full.
 */
const RESERVE_BYTES = 16_384;
/** This much stays free after a write without entries. It is room for the seal, the frame that closes a segment. */
const END_BYTES = 1_024;
const FIRST_BYTES = 262_144;
/** The next segment's file is prepared while the written share of the current one is between these two fractions. */
const NEXT_BEGINS_AT = 1 / 8;
const NEXT_ENDS_AT = 3 / 4;
/**
 * Only frames up to this size are timed, or written synchronously. The duration of a larger write says nothing about
 * the disk's latency, and the thread should do other work meanwhile.
 */
const SHORT_FRAME_BYTES_MAX = 262_144;

export interface SegmentWriterOptions {
  readonly directory: string;
  readonly salt: number;
  readonly logger: Logger;
  /** A segment ends before it grows beyond this size, unless it has one frame only. */
  readonly segmentBytes: number;
}

/** Where a frame was written. */
export interface WrittenFrame {
  readonly position: number;
  /** The position at which the next frame begins. */
  readonly endPosition: number;
  /** The new segment, if this frame is the first one in it. */
  readonly begun: SegmentFile | undefined;
}

export class SegmentWriter {
  readonly #options: SegmentWriterOptions;
  readonly #buffers = new SpareBuffers();
  readonly #next: NextSegment;
  readonly #speed = new DiskSpeed();

  constructor(options: SegmentWriterOptions) {
    this.#options = options;
    this.#next = new NextSegment(options.directory, options.segmentBytes);
  }

  /**
   * Resolves when the frame is durable. No other write may be under way, and none may follow an error.
   * @param newest the newest segment, or `undefined` for a new log
   * @param mayBlock whether this thread may block on the disk, because no other node or command needs it meanwhile
   * @throws Error with the system's code
   */
  async append(
    newest: SegmentFile | undefined,
    position: number,
    header: Uint8Array,
    rows: readonly StoredRow[],
    mayBlock: boolean,
  ): Promise<WrittenFrame> {
    const { salt, segmentBytes } = this.#options;
    const frameBytes = frameByteLength(header, rows);
    if (newest === undefined) return this.#begin(undefined, position, header, rows);
    const offset = position - newest.position;
    const neededBytes = offset + frameBytes + (rows.length > 0 ? RESERVE_BYTES : END_BYTES);
    if (neededBytes > Math.max(segmentBytes, newest.byteLength)) return this.#begin(newest, position, header, rows);
    const doubled = Math.min(segmentBytes, newest.byteLength * 2);
    const fileBytes = neededBytes > newest.byteLength ? Math.max(neededBytes, doubled) : newest.byteLength;
    const frame = Buffer.from(this.#buffers.take(frameBytes), 0, frameBytes);
    writeFrame(frame, { salt, position: newest.position }, offset, header, rows);
    const isShort = frameBytes <= SHORT_FRAME_BYTES_MAX && fileBytes === newest.byteLength;
    const startMs = performance.now();
    // The main thread is never blocked, because it may be running the user's program.
    const isBlocking = mayBlock && isShort && !isMainThread && this.#speed.isFast && newest.isSettled;
    if (isBlocking) newest.writeNow(frame, offset);
    if (isBlocking || (await newest.writeOnce(frame, offset, fileBytes))) this.#buffers.giveBack(frame.buffer);
    if (isShort) this.#speed.note(performance.now() - startMs);
    if (newest.byteLength >= segmentBytes) this.#next.prepare(nextShareAt(offset / segmentBytes));
    return { position, endPosition: newest.position + alignedOffset(offset + frameBytes), begun: undefined };
  }

  /** Removes the file that was prepared for the next segment. No write may be under way. */
  close(): Promise<void> {
    return this.#next.close();
  }

  async #begin(
    previous: SegmentFile | undefined,
    position: number,
    header: Uint8Array,
    rows: readonly StoredRow[],
  ): Promise<WrittenFrame> {
    const { directory, salt, segmentBytes } = this.#options;
    const path = segmentPath(directory, position);
    const bytes = Buffer.alloc(SEGMENT_HEAD_BYTES + frameByteLength(header, rows));
    const head = { salt, position };
    writeSegmentHead(bytes, head);
    writeFrame(bytes.subarray(SEGMENT_HEAD_BYTES), head, SEGMENT_HEAD_BYTES, header, rows);
    // An existing log waits out a shortage of file descriptors. A new log does not, and fails to open instead.
    const wait = previous === undefined ? { signal: AbortSignal.abort() } : this.#options;
    const begun = this.#next.take() ?? (await outlastShortage(() => SegmentFile.create(path + STAGED_SUFFIX), wait));
    try {
      await begun.grow(Math.max(Math.min(FIRST_BYTES, segmentBytes), bytes.byteLength + RESERVE_BYTES));
      await begun.write(bytes, 0);
      await begun.place(path, position);
      await outlastShortage(() => syncDirectory(directory), wait);
      if (previous !== undefined) {
        const offset = position - previous.position;
        await previous.write(writeSeal({ salt, position: previous.position }, offset), offset);
      }
    } catch (error) {
      await begun.close();
      // A file that already has its final name is not removed: it may be durable, and the next start reads it.
      if (begun.path !== path) await rm(begun.path, { force: true }).catch(() => {});
      throw error;
    }
    return { position: position + SEGMENT_HEAD_BYTES, endPosition: position + alignedOffset(bytes.byteLength), begun };
  }
}

/** How much of the next segment's file there should be when this much of the current one is written. */
function nextShareAt(writtenShare: number): number {
  return (writtenShare - NEXT_BEGINS_AT) / (NEXT_ENDS_AT - NEXT_BEGINS_AT);
}
