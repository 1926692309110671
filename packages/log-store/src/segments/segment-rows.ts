/** Reads rows and the header from the segments of a log. */
import { assert } from "@aspenjs/runtime/internal";
import type { RowRead } from "../rows/row-disk.ts";
import type { RowLocation } from "./row-index.ts";
import { SegmentCutError, segmentFault } from "./segment-fault.ts";
import type { SegmentFile } from "./segment-file.ts";

/** When rows are read in sequence, this many bytes are read ahead in one call. */
const WINDOW_BYTES = 65_536;

export class SegmentRows {
  /** The open segment files, the oldest first. */
  readonly segments: SegmentFile[];
  /** The end of the written log. Reading ahead stops here, because later bytes may still change. */
  endPosition: number;
  #window: { readonly position: number; readonly bytes: Buffer } | undefined;
  /** Where the row that was read last ends. */
  #lastEnd = 0;

  constructor(segments: readonly SegmentFile[], endPosition: number) {
    this.segments = [...segments];
    this.endPosition = endPosition;
  }

  /** Drops the bytes that were read ahead, so that the next read comes from the files. */
  forget(): void {
    this.#window = undefined;
  }

  read({ position, byteLength }: RowLocation): RowRead {
    const isSequential = position >= this.#lastEnd && position - this.#lastEnd < WINDOW_BYTES;
    this.#lastEnd = position + byteLength;
    try {
      const held = this.#window;
      if (held === undefined || position < held.position || this.#lastEnd > held.position + held.bytes.byteLength) {
        this.#window = { position, bytes: this.#readBytes(position, byteLength, isSequential) };
      }
      const window = this.#window;
      assert(window !== undefined, "the window has just been read");
      const { buffer, byteOffset } = window.bytes;
      // Return a plain `Uint8Array`, because callers rely on `slice` to copy, which it does not do for a `Buffer`.
      return { kind: "row", bytes: new Uint8Array(buffer, byteOffset + position - window.position, byteLength) };
    } catch (error) {
      return { kind: "fault", fault: segmentFault("cannot read the log", error) };
    }
  }

  #readBytes(position: number, byteLength: number, isSequential: boolean): Buffer {
    const order = this.segments.findLastIndex((segment) => segment.position <= position);
    const segment = this.segments[order];
    assert(segment !== undefined, `no segment has the position ${position}`);
    const end = this.segments[order + 1]?.position ?? this.endPosition;
    const wantedBytes = isSequential ? Math.max(byteLength, Math.min(WINDOW_BYTES, end - position)) : byteLength;
    const bytes = segment.read(position - segment.position, wantedBytes);
    if (bytes.byteLength >= byteLength) return bytes;
    throw new SegmentCutError(`${segment.path} ends at byte ${position - segment.position + bytes.byteLength}`);
  }
}
