import { stat } from "node:fs/promises";
import { AspenError } from "@aspenjs/runtime";
import { assert, freeBytes } from "@aspenjs/runtime/internal";
import { assertUnchanged, ifChangeable, open, PRIVATE_FILE_MODE, rm } from "@aspenjs/runtime/internal/fs";
import { PIECE_BYTES } from "../../blake3/blake3.ts";
import { limits } from "../../limits.ts";
import type { FinishedContent, StagedContent } from "../../ports/content-files.ts";
import { BlobHasher } from "../../tree/blob-hasher.ts";
import { onDisk, storageError } from "../storage-error.ts";
import { ContentBuilder, copyContent, type BuilderTools } from "./content-builder.ts";
import { writeFully } from "./file-access.ts";

const NO_BYTES = new Uint8Array(0);

export interface FileNames {
  readonly file: string;
  readonly dataPath: string;
  readonly outboardPath: string;
}

export interface StageTools extends BuilderTools {
  /** Returns unused file names, and creates their directory. `syncNames` makes the new directory entries durable. */
  newNames(): Promise<FileNames>;
  syncNames(names: FileNames): Promise<void>;
}

/**
 * Collects the content of a blob that is being added. Up to 1 MiB stays in memory, and is hashed on this thread at the
 * end. Larger content is written to a file, and hashed by worker threads.
 */
export class FileStage implements StagedContent {
  readonly #tools: StageTools;
  /** The buffer grows with the content instead of starting at full size, because most files are small. */
  #buffer = NO_BYTES;
  #bufferedBytes = 0;
  #byteLength = 0;
  #names: FileNames | undefined;
  #builder: ContentBuilder | undefined;

  constructor(tools: StageTools) {
    this.#tools = tools;
  }

  async append(bytes: Uint8Array): Promise<void> {
    if (this.#byteLength + bytes.byteLength > limits.blobBytesMax) {
      throw new AspenError("value_too_large", `a blob has at most ${limits.blobBytesMax} bytes`);
    }
    for (let offset = 0; offset < bytes.byteLength;) {
      if (this.#bufferedBytes === PIECE_BYTES) await onDisk(() => this.#writeBuffer());
      const count = Math.min(PIECE_BYTES - this.#bufferedBytes, bytes.byteLength - offset);
      this.#reserve(this.#bufferedBytes + count);
      this.#buffer.set(bytes.subarray(offset, offset + count), this.#bufferedBytes);
      this.#bufferedBytes += count;
      offset += count;
    }
    this.#byteLength += bytes.byteLength;
  }

  async finish(): Promise<FinishedContent> {
    const finished = await onDisk(() => this.#finish());
    if (finished.content === undefined) freeBytes(this.#buffer);
    return finished;
  }

  #reserve(byteLength: number): void {
    const old = this.#buffer;
    if (byteLength <= old.byteLength) return;
    this.#buffer = new Uint8Array(Math.min(PIECE_BYTES, Math.max(byteLength, 2 * old.byteLength)));
    this.#buffer.set(old);
    freeBytes(old);
  }

  async #finish(): Promise<FinishedContent> {
    if (this.#builder === undefined) return this.#finishSmall(this.#buffer.subarray(0, this.#bufferedBytes));
    await this.#writeBuffer();
    const names = this.#names;
    assert(names !== undefined, "content in files has names");
    const hash = await this.#builder.finish();
    this.#builder = undefined;
    await this.#tools.syncNames(names);
    return { hash, byteLength: this.#byteLength, place: { kind: "file", file: names.file } };
  }

  async discard(): Promise<void> {
    await this.#builder?.close();
    const names = this.#names;
    if (names !== undefined) await onDisk(() => removeFiles(names));
  }

  async #writeBuffer(): Promise<void> {
    if (this.#builder === undefined) {
      this.#names = await this.#tools.newNames();
      this.#builder = await ContentBuilder.create(this.#tools, this.#names.dataPath, this.#names.outboardPath);
    }
    await this.#builder.append(this.#buffer.subarray(0, this.#bufferedBytes));
    this.#bufferedBytes = 0;
  }

  async #finishSmall(bytes: Uint8Array): Promise<FinishedContent> {
    const { blake3 } = this.#tools;
    const { byteLength } = bytes;
    if (byteLength <= limits.inlineBytesMax) {
      return { hash: blake3.rootOfGroup(bytes), byteLength, place: { kind: "inline" }, content: bytes };
    }
    const hasher = new BlobHasher(blake3);
    hasher.update(bytes);
    const { hash, outboard } = hasher.finish();
    const names = await this.#tools.newNames();
    this.#names = names;
    await Promise.all([writeDurably(names.dataPath, bytes), writeDurably(names.outboardPath, outboard)]);
    await this.#tools.syncNames(names);
    return { hash, byteLength, place: { kind: "file", file: names.file } };
  }
}

/** Prepares a file of the user as a blob, either by copying it into the store or by referring to it where it is. */
export async function stageFile(tools: StageTools, path: string, isReferenced: boolean): Promise<FinishedContent> {
  const before = await stat(path, { bigint: true });
  if (!before.isFile()) throw new AspenError("invalid_request", `${path} is not a regular file`);
  if (before.size > limits.blobBytesMax) {
    throw new AspenError("value_too_large", `a blob has at most ${limits.blobBytesMax} bytes`);
  }
  const names = await tools.newNames();
  let builder: ContentBuilder | undefined;
  try {
    if (!isReferenced) {
      await copyContent(path, names.dataPath);
      assertUnchanged(path, before, await stat(path, { bigint: true }));
    }
    const dataPath = isReferenced ? path : names.dataPath;
    const data = await open(dataPath, isReferenced ? "r" : "r+");
    // The copied file has inherited the permissions of its source, so make it private.
    if (!isReferenced) await ifChangeable(data.chmod(PRIVATE_FILE_MODE));
    builder = await ContentBuilder.over(tools, data, names.outboardPath);
    const byteLength = isReferenced ? Number(before.size) : (await data.stat()).size;
    await builder.extendTo(byteLength);
    const hash = await builder.finish();
    await tools.syncNames(names);
    if (!isReferenced) return { hash, byteLength, place: { kind: "file", file: names.file } };
    const { mtimeMs } = await stat(path);
    assertUnchanged(path, before, await stat(path, { bigint: true }));
    return { hash, byteLength, place: { kind: "external", file: names.file, path, modifiedMs: mtimeMs } };
  } catch (error) {
    await builder?.close();
    await removeFiles(names);
    throw storageError(error);
  }
}

export async function removeFiles({ dataPath, outboardPath }: FileNames): Promise<void> {
  await Promise.all([rm(dataPath, { force: true }), rm(outboardPath, { force: true })]);
}

async function writeDurably(path: string, bytes: Uint8Array): Promise<void> {
  const handle = await open(path, "wx", PRIVATE_FILE_MODE);
  try {
    await writeFully(handle, 0, [bytes]);
    await handle.datasync();
  } finally {
    await handle.close();
  }
}
