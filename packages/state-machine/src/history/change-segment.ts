import type { KeyChange, Revision } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import { writeChanges, type SavedChanges } from "./change-row.ts";
import { stateMachineLimits } from "../limits.ts";

const REVISION_CELLS = 2;
const writer = new CellWriter();

/** Revisions of a segment as cells of a chunk, which is a row of the state file. */
export interface SegmentPart {
  readonly lastRevision: Revision;
  readonly count: number;
  /** `[logTimeMs, changes]` for each revision. They do not change before `release`, even if the history drops the revisions. */
  readonly cells: Uint8Array;
  /** Call it once, after the last use of the cells: another segment may take their memory then. */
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
  /** For each revision: where its cells start. They end with its row. */
  readonly #starts: number[] = [];
  /** Parts that were not released. */
  #partCount = 0;

  /** @param memory of a dropped segment, or new */
  constructor(firstRevision: Revision, memory: Uint8Array<ArrayBuffer>) {
    this.firstRevision = firstRevision;
    this.#bytes = memory;
  }

  /** The memory of a segment that is used no more; `undefined` while a part of it is read. */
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

  /** The caller has checked that there is room. */
  add(logTimeMs: number, changes: readonly KeyChange[], rowBytes: number): void {
    const end = this.#begin(logTimeMs, rowBytes);
    writeChanges(writer, changes);
    this.#finish(end);
  }

  /** The same for a row that is encoded already. */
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

  /** From this revision on. */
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

  /** @returns where the row will end */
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

/** The maximum size of the heads before a row: those of the list, of any log time, and of the row itself. */
const HEAD_BYTES_MAX = 1 + 2 * headLength(Number.MAX_SAFE_INTEGER);

export function segmentBytesFor(rowBytes: number): number {
  return HEAD_BYTES_MAX + rowBytes;
}
