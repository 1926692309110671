/**
 * The file of the next segment, made in advance. Filling it with zeros takes a disk as long as many commits, and a commit
 * that had to do it would be that late. The file grows with the current segment: the nodes of a cluster write the same
 * log, so nodes that share a disk would otherwise all fill their files at the same time.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { availableBytes } from "@aspenjs/runtime/internal/fs";
import { SegmentFile } from "./segment-file.ts";
import { STAGED_SUFFIX } from "./segment-log.ts";

/** Written at once. Commits come in between. */
const STEP_BYTES = 262_144;
/** Free disk space, in segments, below which none is made in advance: other files need it more. */
const FREE_SEGMENTS_MIN = 16;

export class NextSegment {
  readonly #directory: string;
  readonly #byteLength: number;
  #file: SegmentFile | undefined;
  /** Length that the file should have by now. */
  #dueBytes = 0;
  #making: Promise<void> | undefined;
  #isMaking = false;
  #hasFailed = false;
  #isClosed = false;

  constructor(directory: string, byteLength: number) {
    this.#directory = directory;
    this.#byteLength = byteLength;
  }

  /** Begins to make this share of the file, unless it is made or under way. */
  prepare(share: number): void {
    this.#dueBytes = share >= 1 ? this.#byteLength : Math.floor((share * this.#byteLength) / STEP_BYTES) * STEP_BYTES;
    if (this.#isMaking || this.#hasFailed || this.#isClosed || !this.#isBehind()) return;
    this.#making = this.#make();
  }

  /** `undefined` when there is no complete file. The caller then makes a small one itself. */
  take(): SegmentFile | undefined {
    // After a failure it is tried again for the next segment.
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
      // A disk that is full or fails is reported by the commit that meets it.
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
