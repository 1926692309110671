/**
 * Prepares the file of the log's next segment in advance. Filling it with zeros takes a disk as long as many commits,
 * and would delay the commit that had to do it. The file grows gradually, in step with the current segment: the nodes
 * of a cluster write the same log, so nodes that share a disk would otherwise all fill their files at the same moment.
 */
import { join } from "node:path";
import { availableBytes, rm } from "@aspenjs/runtime/internal/fs";
import { SegmentFile } from "./segment-file.ts";
import { STAGED_SUFFIX } from "./segment-log.ts";

/**
 * The file is filled with zeros in steps of this size, so that the log's commits can reach the disk between two steps.
 */
const STEP_BYTES = 262_144;
/** No file is prepared unless the disk has room for this many segments, because other files need the space more. */
const FREE_SEGMENTS_MIN = 16;

export class NextSegment {
  readonly #directory: string;
  readonly #byteLength: number;
  #file: SegmentFile | undefined;
  /** The length that the prepared file should have reached by now. */
  #dueBytes = 0;
  #making: Promise<void> | undefined;
  #isMaking = false;
  #hasFailed = false;
  #isClosed = false;

  constructor(directory: string, byteLength: number) {
    this.#directory = directory;
    this.#byteLength = byteLength;
  }

  /** Grows the prepared file in the background until it has this share of a segment's size. */
  prepare(share: number): void {
    this.#dueBytes = share >= 1 ? this.#byteLength : Math.floor((share * this.#byteLength) / STEP_BYTES) * STEP_BYTES;
    if (this.#isMaking || this.#hasFailed || this.#isClosed || !this.#isBehind()) return;
    this.#making = this.#make();
  }

  /**
   * Hands over the prepared file. Returns `undefined` if it is not complete, and the caller then creates a small one
   * itself.
   */
  take(): SegmentFile | undefined {
    // Forget an earlier failure, so that preparing is tried again for the next segment.
    this.#hasFailed = false;
    this.#dueBytes = 0;
    const file = this.#file;
    if (file === undefined || this.#isMaking || file.byteLength < this.#byteLength) return undefined;
    this.#file = undefined;
    return file;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#making;
    await this.#file?.remove();
  }

  #isBehind(): boolean {
    return (this.#file?.byteLength ?? 0) < this.#dueBytes;
  }

  async #make(): Promise<void> {
    const path = join(this.#directory, `next.segment${STAGED_SUFFIX}`);
    this.#isMaking = true;
    try {
      this.#file ??= await this.#create(path);
      while (this.#file !== undefined && this.#isBehind() && !this.#isClosed) {
        await this.#file.grow(Math.min(this.#byteLength, this.#file.byteLength + STEP_BYTES));
      }
    } catch {
      // The error is dropped, because preparing is optional. If the disk is full or fails, a commit will report that.
      this.#hasFailed = true;
      await this.#file?.close().catch(() => {});
      this.#file = undefined;
      await rm(path, { force: true }).catch(() => {});
    } finally {
      this.#isMaking = false;
    }
  }

  async #create(path: string): Promise<SegmentFile | undefined> {
    const leftBytes = await availableBytes(this.#directory);
    if (leftBytes >= FREE_SEGMENTS_MIN * this.#byteLength) return SegmentFile.create(path);
    this.#hasFailed = true;
    return undefined;
  }
}
