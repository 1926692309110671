/** Reads all segments of a directory, without changing them. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { DecodeError } from "@aspenjs/codec";
import { readFile } from "@aspenjs/runtime/internal/fs";
import type { ChainHasher } from "../rows/chain-hasher.ts";
import { decodeHeader } from "../rows/log-header.ts";
import { RowIndex, type RowLocation } from "./row-index.ts";
import { FRAME_HEAD_BYTES, type Frame } from "./segment-format.ts";
import { scanSegment, type ScannedSegment } from "./segment-scan.ts";

const SUFFIX = ".segment";
/** The suffix of a file that is not complete yet. */
export const STAGED_SUFFIX = ".new";
const NAME = /^(\d{16})\.segment$/;
const PAGE_BYTES = 4_096;

export interface FoundSegment {
  readonly path: string;
  readonly position: number;
}

export interface ReadSegment extends FoundSegment {
  readonly byteLength: number;
}

/**
 * The bytes that are written to the end of the newest segment again before the log is used: its last commit, which may
 * not be durable yet, and zeros over whatever an interrupted write has left after it.
 */
export interface SegmentTail {
  readonly offset: number;
  readonly bytes: Buffer;
}

export interface SegmentLog {
  readonly salt: number;
  /** The segments of the log, in order and without a gap. */
  readonly segments: readonly ReadSegment[];
  /** Old segments that lie before a gap. They are left over from a removal that was interrupted. */
  readonly obsolete: readonly FoundSegment[];
  readonly header: RowLocation;
  readonly rows: RowIndex;
  /** The position in the log's stream of bytes at which the next commit is written. */
  readonly endPosition: number;
  readonly tail: SegmentTail;
}

export type ReadLogOutcome =
  | { readonly kind: "read"; readonly log: SegmentLog }
  | { readonly kind: "missing" }
  | { readonly kind: "damaged"; readonly problem: string };

export function segmentPath(directory: string, position: number): string {
  return join(directory, `${String(position).padStart(16, "0")}${SUFFIX}`);
}

/** Lists the segment files of a directory, in the order of their positions in the log. */
export async function findSegments(directory: string): Promise<readonly FoundSegment[]> {
  const names = (await readdir(directory)).toSorted();
  return names.flatMap((name) => {
    const position = NAME.exec(name)?.[1];
    return position === undefined ? [] : [{ path: join(directory, name), position: Number(position) }];
  });
}

/** @throws Error with the system's code */
export async function readSegmentLog(hasher: ChainHasher, directory: string): Promise<ReadLogOutcome> {
  const found = await findSegments(directory);
  const reading = new LogReading(hasher);
  for (const [order, segment] of found.entries()) {
    const problem = reading.take(segment, await readFile(segment.path), found[order + 1]?.position);
    if (problem !== undefined) return { kind: "damaged", problem: `${segment.path}: ${problem}` };
  }
  return reading.end();
}

class LogReading {
  readonly #hasher: ChainHasher;
  #segments: ReadSegment[] = [];
  #obsolete: FoundSegment[] = [];
  #rows = new RowIndex();
  #salt = 0;
  #endPosition = 0;
  #header: { readonly location: RowLocation; readonly bytes: Buffer } | undefined;
  #tail: SegmentTail | undefined;

  constructor(hasher: ChainHasher) {
    this.#hasher = hasher;
  }

  /** Reads the next segment file. Returns a description of its damage, or `undefined` if it is intact. */
  take(segment: FoundSegment, bytes: Buffer, nextPosition: number | undefined): string | undefined {
    if (segment.position !== this.#endPosition) {
      this.#obsolete.push(...this.#segments);
      this.#segments = [];
      this.#rows = new RowIndex();
    }
    let lastFrame: Frame | undefined;
    const scanned = scanSegment(bytes, nextPosition, (frame) => {
      lastFrame = frame;
      for (const row of frame.rows) this.#rows.put(row.index, segment.position + row.offset, row.byteLength);
    });
    if (scanned === undefined) return "its head is damaged";
    const problem = this.#problemOf(segment, scanned, nextPosition);
    if (problem !== undefined) return problem;
    if (lastFrame === undefined) return "it has no frame";
    this.#salt = scanned.head.salt;
    this.#endPosition = segment.position + scanned.endOffset;
    this.#segments.push({ ...segment, byteLength: bytes.byteLength });
    const { headerBytes } = lastFrame;
    const headerAt = lastFrame.offset + FRAME_HEAD_BYTES;
    this.#header = {
      location: { position: segment.position + headerAt, byteLength: headerBytes },
      bytes: Buffer.from(bytes.subarray(headerAt, headerAt + headerBytes)),
    };
    if (nextPosition === undefined) this.#tail = tailOf(bytes, lastFrame, scanned);
    return undefined;
  }

  end(): ReadLogOutcome {
    if (this.#header === undefined || this.#tail === undefined) return { kind: "missing" };
    try {
      const { purged, last } = decodeHeader(this.#hasher, this.#header.bytes).state;
      this.#rows.keep(purged.index, last.index);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return { kind: "damaged", problem: error.message };
    }
    const log: SegmentLog = {
      salt: this.#salt,
      segments: this.#segments,
      obsolete: this.#obsolete,
      header: this.#header.location,
      rows: this.#rows,
      endPosition: this.#endPosition,
      tail: this.#tail,
    };
    return { kind: "read", log };
  }

  #problemOf(
    { position }: FoundSegment,
    scanned: ScannedSegment,
    nextPosition: number | undefined,
  ): string | undefined {
    const { head, end, endOffset } = scanned;
    if (head.position !== position) return `it is the segment of position ${head.position} under another name`;
    if (this.#segments.length > 0 && head.salt !== this.#salt) return "it belongs to another log";
    if (end.kind === "damaged") return end.problem;
    if (nextPosition === undefined) return end.kind === "sealed" ? "the segment that follows it is missing" : undefined;
    if (end.kind !== "sealed") return `it ends at byte ${endOffset}, before the next segment`;
    return position + endOffset > nextPosition ? "it overlaps the next segment" : undefined;
  }
}

/**
 * Returns the bytes to write again at the end of the newest segment. They reach from the page in which the last frame
 * begins to the last byte that is not zero, with everything after that frame zeroed.
 */
function tailOf(bytes: Buffer, { offset }: Frame, { endOffset }: ScannedSegment): SegmentTail {
  const start = Math.floor(offset / PAGE_BYTES) * PAGE_BYTES;
  let end = bytes.byteLength;
  while (end > endOffset && bytes[end - 1] === 0) end -= 1;
  const tail = Buffer.from(bytes.subarray(start, end));
  tail.fill(0, endOffset - start);
  return { offset: start, bytes: tail };
}
