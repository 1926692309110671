import type { KeyChange, KeyDeadline, Revision } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import { writeChanges, type SavedChanges } from "./change-row.ts";
import { stateMachineLimits } from "../limits.ts";

const REVISION_CELLS = 2;
const writer = new CellWriter();

/** A view of the encoded changes of consecutive revisions, which a flush stores as one row of the state file. */
export interface SegmentPart {
  readonly lastRevision: Revision;
  readonly count: number;
  /**
   * The encoded `[logTimeMs, changes]` of each revision. The bytes stay valid until `release`, even if the history
   * drops the revisions.
   */
  readonly cells: Uint8Array;
  /** Call it once, after the last use of `cells`. The history may then reuse their memory. */
  readonly release: () => void;
}

/**
 * The changes of consecutive revisions, encoded one after the other. A full history has tens of thousands of
 * revisions: as objects, they would cost the garbage collector more than their encoding.
 */
export class ChangeSegment {
  readonly firstRevision: Revision;
  readonly #bytes: Uint8Array<ArrayBuffer>;
  #end = 0;
  /** The offset in `bytes` at which the encoding of each revision starts. */
  readonly #starts: number[] = [];
  /** How many views from `partFrom` are not released yet. The memory cannot be reused while there are any. */
  #partCount = 0;

  /** @param memory a new buffer, or the buffer of a dropped segment */
  constructor(firstRevision: Revision, memory: Uint8Array<ArrayBuffer>) {
    this.firstRevision = firstRevision;
    this.#bytes = memory;
  }

  /** The segment's buffer, for reuse after the segment was dropped. It is `undefined` while a flush still reads it. */
  get unusedMemory(): Uint8Array<ArrayBuffer> | undefined {
    return this.#partCount === 0 ? this.#bytes : undefined;
  }

  get memoryBytes(): number {
    return this.#bytes.byteLength;
  }

  get lastRevision(): Revision {
    return this.firstRevision + this.#starts.length - 1;
  }

  hasRoomFor(rowBytes: number): boolean {
    if (this.#starts.length >= stateMachineLimits.chunkRevisionsMax) return false;
    return this.#end + segmentBytesFor(rowBytes) <= this.#bytes.byteLength;
  }

  /** Encodes and appends the changes of the next revision. The caller has checked `hasRoomFor`. */
  add(logTimeMs: number, changes: readonly KeyChange[], rowBytes: number, touches?: readonly KeyDeadline[]): void {
    const end = this.#begin(logTimeMs, rowBytes);
    writeChanges(writer, changes, touches);
    this.#finish(end);
  }

  /** Appends the changes of the next revision, which are already encoded. The caller has checked `hasRoomFor`. */
  addRow({ logTimeMs, content }: SavedChanges): void {
    const end = this.#begin(logTimeMs, content.byteLength);
    writer.copy(content);
    this.#finish(end);
  }

  /** The result is a view of the segment's memory, not a copy. */
  rowAt(revision: Revision, rowBytes: number): Uint8Array {
    const end = this.#starts[revision - this.firstRevision + 1] ?? this.#end;
    return this.#bytes.subarray(end - rowBytes, end);
  }

  /** Returns a view of this revision and all later ones in the segment. The caller must release it. */
  partFrom(revision: Revision): SegmentPart {
    const position = revision - this.firstRevision;
    this.#partCount += 1;
    return {
      lastRevision: this.lastRevision,
      count: this.#starts.length - position,
      cells: this.#bytes.subarray(this.#starts[position], this.#end),
      release: () => {
        this.#partCount -= 1;
      },
    };
  }

  /** Writes what precedes the changes of a revision, and returns the offset at which those changes will end. */
  #begin(logTimeMs: number, rowBytes: number): number {
    this.#starts.push(this.#end);
    writer.moveTo(this.#bytes, this.#end);
    writer.list(REVISION_CELLS);
    writer.integer(logTimeMs);
    writer.bytesHead(rowBytes);
    return writer.offset + rowBytes;
  }

  #finish(end: number): void {
    assert(writer.offset === end, "a row has the length that was computed");
    this.#end = end;
  }
}

/** The maximum size of what precedes the changes of a revision: a list head, the log time and a length. */
const HEAD_BYTES_MAX = 1 + 2 * headLength(Number.MAX_SAFE_INTEGER);

export function segmentBytesFor(rowBytes: number): number {
  return HEAD_BYTES_MAX + rowBytes;
}
