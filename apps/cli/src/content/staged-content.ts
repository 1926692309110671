/**
 * Content that is written under a temporary name, and gets the final name when it is complete.
 *
 * Invariants
 * SC1  The target keeps its name and content until everything is there.
 * SC2  What was written stays after an interruption, and the next run continues after it. It is compared with the hash
 *      then, because a power cut may have damaged it.
 */
import { writeFileSync } from "node:fs";
import { stat, truncate, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { isMissingFile, open } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs, stageOutputDirectory, stageOutputFile, type StagedOutput } from "@aspenjs/runtime/internal/output";
import { Blake3, BlobHasher, DirectoryHasher, type DirectoryIndex } from "@aspenjs/blobs/internal";
import type { PieceReader } from "./piece-reader.ts";
import { SMALL_FILE_BYTES_MAX, SMALL_FILES_PER_TURN } from "./small-files.ts";

export interface StagedContentOptions {
  readonly path: string;
  readonly hash: string;
  readonly byteLength: number;
  /** Whether the content is a directory whose files are separate blobs, which changes how `hash` is computed. */
  readonly isCollection: boolean;
  /** For a directory: its index, and the bytes that the index was read from. */
  readonly directory: { readonly index: DirectoryIndex; readonly line: Uint8Array } | undefined;
}

interface StagedFile {
  readonly path: string;
  /** The offset at which the file's content begins in the downloaded stream. */
  readonly offset: number;
  readonly byteLength: number;
}

const HASH_DIGITS_SHOWN = 12;
const WRITTEN_BYTES = 1_048_576;
/** Opens a file without truncating it, because another run may be writing the same content to the same file. */
const KEEPING_FLAG = "r+";
const NO_BYTES = new Uint8Array(0);

export class StagedContent {
  readonly #output: StagedOutput;
  readonly #options: StagedContentOptions;
  readonly #files: readonly StagedFile[];
  /** How many bytes of the content, counted from its start, have been written to the temporary files. */
  #presentBytes = 0;
  #isContinued = false;

  private constructor(options: StagedContentOptions, output: StagedOutput) {
    this.#options = options;
    this.#output = output;
    const { byteLength, directory } = options;
    if (directory === undefined) {
      this.#files = [{ path: output.path, offset: 0, byteLength }];
      return;
    }
    let offset = directory.index.byteLength;
    this.#files = directory.index.files.map((file) => {
      const staged = { path: join(output.path, file.name), offset, byteLength: file.byteLength };
      offset += file.byteLength;
      return staged;
    });
  }

  /**
   * Opens the temporary file or directory, and finds out how much an earlier run has written.
   * @throws AspenError `invalid_request` if the content cannot be written to this path
   */
  static async open(options: StagedContentOptions): Promise<StagedContent> {
    const { path, hash, directory } = options;
    const staging = { resumeKey: hash.slice(0, HASH_DIGITS_SHOWN), isPrivateIfNew: true };
    const output = await (directory === undefined
      ? stageOutputFile(path, staging)
      : stageOutputDirectory(path, directory.index.files, staging));
    const staged = new StagedContent(options, output);
    staged.#presentBytes = await staged.#findPresent();
    staged.#isContinued = staged.#presentBytes > (options.directory?.index.byteLength ?? 0);
    return staged;
  }

  /** Whether an earlier, interrupted run has already written a part of the content. */
  get isContinued(): boolean {
    return this.#isContinued;
  }

  /** Whether some content has been written from which the next run could resume. */
  get isWorthKeeping(): boolean {
    return this.#output.isResumable && this.#presentBytes > (this.#options.directory?.index.byteLength ?? 0);
  }

  get presentBytes(): number {
    return this.#presentBytes;
  }

  /**
   * Writes what follows the bytes that are already staged.
   * @throws AspenError `unavailable` if the stream ends too early
   */
  async write(reader: PieceReader): Promise<void> {
    let smallCount = 0;
    for (const file of this.#files) {
      if (file.offset + file.byteLength <= this.#presentBytes) continue;
      if (file.byteLength > SMALL_FILE_BYTES_MAX || file.offset < this.#presentBytes) {
        await this.#writeFile(file, reader);
        continue;
      }
      await this.#writeSmallFile(file, reader);
      smallCount += 1;
      if (smallCount % SMALL_FILES_PER_TURN === 0) await setImmediate();
    }
  }

  /**
   * Gives the content its final name. If an earlier run has written a part, the whole is first checked against the
   * hash.
   * @throws AspenError `corrupt` if it does not match
   */
  async finish(): Promise<void> {
    const { path, hash } = this.#options;
    if (this.#isContinued && (await this.#hash()) !== hash) {
      await this.discard();
      const message = `what an earlier run has written of ${path} was damaged, and is removed. Run the command again`;
      throw new AspenError("corrupt", message);
    }
    await this.#output.commit();
  }

  async discard(): Promise<void> {
    this.#presentBytes = 0;
    await this.#output.discard();
  }

  async #writeSmallFile({ path, offset, byteLength }: StagedFile, reader: PieceReader): Promise<void> {
    const content = await reader.takeAll(byteLength);
    if (content.byteLength < byteLength) throw endedEarlyError();
    try {
      writeFileSync(path, content, { flag: KEEPING_FLAG });
    } catch (error) {
      throw this.#conflictIfMissing(error);
    }
    this.#presentBytes = offset + byteLength;
  }

  async #writeFile({ path, offset, byteLength }: StagedFile, reader: PieceReader): Promise<void> {
    const start = Math.min(byteLength, Math.max(0, this.#presentBytes - offset));
    await using handle = await open(path, KEEPING_FLAG).catch((error: unknown) => {
      throw this.#conflictIfMissing(error);
    });
    const syncs = new EarlySyncs(handle);
    const write = async (piece: Uint8Array, position: number): Promise<void> => {
      await writeFully(handle, piece, position);
      this.#presentBytes = offset + position + piece.byteLength;
      syncs.noteWritten(piece.byteLength);
    };
    // The next piece is received and verified while this one is written.
    let writing = Promise.resolve();
    try {
      for (let position = start; position < byteLength;) {
        const piece = await reader.take(Math.min(WRITTEN_BYTES, byteLength - position));
        if (piece === undefined) throw endedEarlyError();
        await writing;
        writing = write(piece, position);
        // A failure is not lost: `writing` is awaited before the next write, or in the `finally` block.
        writing.catch(() => {});
        position += piece.byteLength;
      }
    } finally {
      await writing;
    }
    await syncs.finish();
  }

  #conflictIfMissing(error: unknown): unknown {
    if (!isMissingFile(error)) return error;
    return new AspenError("conflict", `another command has written ${this.#options.path} at the same time`);
  }

  /**
   * Returns how many bytes an earlier run has written. Files are written in order, so the count ends in the first file
   * that is too short.
   */
  async #findPresent(): Promise<number> {
    let presentBytes = this.#options.directory?.index.byteLength ?? 0;
    for (const { path, offset, byteLength } of this.#files) {
      const size = await stat(path).then(
        (stats) => (stats.isFile() ? stats.size : 0),
        () => 0,
      );
      // Surplus bytes are cut off, because the check of the hash would not notice them.
      if (size > byteLength) await truncate(path, byteLength);
      presentBytes = offset + Math.min(size, byteLength);
      if (size < byteLength) break;
    }
    return presentBytes;
  }

  async #hash(): Promise<string> {
    const { isCollection } = this.#options;
    const hasher = isCollection ? new DirectoryHasher(new Blake3()) : new BlobHasher(new Blake3());
    hasher.update(this.#options.directory?.line ?? NO_BYTES);
    for (const { path, byteLength } of this.#files) {
      if (byteLength === 0) continue;
      const content = (await open(path)).createReadStream({ end: byteLength - 1, highWaterMark: WRITTEN_BYTES });
      for await (const piece of content) hasher.update(piece as Uint8Array);
    }
    return Buffer.from(hasher.finish().hash).toString("hex");
  }
}

async function writeFully(handle: FileHandle, piece: Uint8Array, position: number): Promise<void> {
  for (let written = 0; written < piece.byteLength;) {
    written += (await handle.write(piece, written, piece.byteLength - written, position + written)).bytesWritten;
  }
}

function endedEarlyError(): AspenError {
  return new AspenError("unavailable", "the content ended too early. Run the command again");
}
