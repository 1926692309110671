import { freeBytes } from "@aspenjs/runtime/internal";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import { limits } from "../limits.ts";
import type { PartialContent } from "../ports/content-files.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";
import type { VerifiedFrame } from "../tree/slice-verifier.ts";

export interface ReceivedFrame extends VerifiedFrame {
  /** The buffer that `pairs` and `groups` point into, if nothing else uses it. It is freed after they are written. */
  readonly chunk?: Uint8Array;
}

/** Writes received frames to a partial blob, one batch at a time. Frames that arrive during a write form the next. */
export class FrameWriter {
  readonly #content: PartialContent;
  /** The groups (16 KiB blocks) that have been written to the file, and can be read. */
  readonly written: GroupRanges;
  readonly #waiting: ReceivedFrame[] = [];
  #waitingBytes = 0;
  #batchBytes = 0;
  #writing: Promise<void> | undefined;
  #addedFrames = 0;
  #writtenFrames = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(content: PartialContent, written: GroupRanges) {
    this.#content = content;
    this.written = written;
  }

  /** Queues a frame, and resolves when there is room for the next. A failed write rejects this or a later call. */
  async add(frame: ReceivedFrame): Promise<void> {
    this.#waiting.push(frame);
    this.#addedFrames += 1;
    this.#waitingBytes += frame.groups.length * GROUP_BYTES;
    if (this.#waitingBytes >= limits.writeBytesMin) this.#writing ??= this.#writeBatch();
    while (this.#writing !== undefined && this.#waitingBytes + this.#batchBytes > limits.writingBytesMax) {
      await this.#writing;
    }
    this.#checkFailure();
  }

  /** Resolves when all frames that were added before this call have been written. */
  async finish(): Promise<void> {
    const lastFrame = this.#addedFrames;
    while (this.#writtenFrames < lastFrame && this.#failure === undefined) {
      this.#writing ??= this.#writeBatch();
      await this.#writing;
    }
    this.#checkFailure();
  }

  async #writeBatch(): Promise<void> {
    const frames = this.#waiting.splice(0);
    this.#batchBytes = this.#waitingBytes;
    this.#waitingBytes = 0;
    const groups = frames.flatMap((frame) => frame.groups);
    try {
      await this.#content.write({ pairs: frames.flatMap(({ pairs }) => pairs), groups, wrongGroups: [] });
      for (const { group } of groups) this.written.add({ start: group, end: group + 1 });
      for (const { chunk } of frames) if (chunk !== undefined) freeBytes(chunk);
      this.#writtenFrames += frames.length;
    } catch (error) {
      this.#failure ??= { error };
    }
    this.#batchBytes = 0;
    const isNextReady = this.#waitingBytes >= limits.writeBytesMin && this.#failure === undefined;
    this.#writing = isNextReady ? this.#writeBatch() : undefined;
  }

  #checkFailure(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
