import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { assert, throwIfAborted } from "@aspenjs/runtime/internal";
import {
  ifPresent,
  isMissingFile,
  makeDirectory,
  open,
  PRIVATE_FILE_MODE,
  rm,
  syncDirectory,
  systemErrorCode,
  writeFile,
} from "@aspenjs/runtime/internal/fs";
import { Blake3 } from "../blake3/blake3.ts";
import { hashText } from "../hash/blob-hash.ts";
import type { BlobRecord } from "../ports/catalog.ts";
import type {
  ContentFiles,
  FinishedContent,
  OpenContent,
  PartialContent,
  StagedContent,
} from "../ports/content-files.ts";
import { BlobHasher, type HashedContent } from "../tree/blob-hasher.ts";
import { FileContent } from "./content/file-content.ts";
import { FileStage, removeFiles, stageFile, type FileNames, type StageTools } from "./content/file-stage.ts";
import { PartialFile } from "./content/partial-file.ts";
import { onDisk } from "./storage-error.ts";
import type { StoreThreads } from "./workers/store-threads.ts";

const NAME_BYTES = 16;
export const DATA = ".data";
export const OUTBOARD = ".outboard";

/** Stores each blob as two files, its data and its hash tree (the outboard), spread over 256 folders. */
export class FsContentFiles implements ContentFiles {
  readonly #directory: string;
  readonly #threads: StoreThreads;
  readonly #blake3 = new Blake3();
  /**
   * The file names that this process has created. `removeOrphans` spares them, since their record may not exist yet.
   */
  readonly #created = new Set<string>();
  readonly #folders = new Set<string>();

  constructor(directory: string, threads: StoreThreads) {
    this.#threads = threads;
    this.#directory = directory;
  }

  stage(): StagedContent {
    return new FileStage(this.#tools());
  }

  /** Prepares a file of the user as a blob. Callers add small files with `stage`, so that the catalog can hold them. */
  stagePath(path: string, isReferenced: boolean): Promise<FinishedContent> {
    return stageFile(this.#tools(), resolve(path), isReferenced);
  }

  async open({ byteLength, place }: BlobRecord): Promise<OpenContent> {
    assert(place.kind === "file" || place.kind === "external", "the content is complete and in files");
    const { dataPath, outboardPath } = this.#namesOf(place.file);
    if (place.kind === "file") return FileContent.open(byteLength, dataPath, outboardPath);
    const found = await ifPresent(stat(place.path));
    if (found?.size !== byteLength || found.mtimeMs !== place.modifiedMs) {
      throw new AspenError("corrupt", `${place.path} has changed since it was added by reference. Add it again`);
    }
    return FileContent.open(byteLength, place.path, outboardPath);
  }

  async rebuildTree(file: string, hash: string, signal?: AbortSignal): Promise<boolean> {
    const { dataPath, outboardPath } = this.#namesOf(file);
    const hashed = await onDisk(() => hashFile(this.#blake3, dataPath, signal));
    if (hashed === undefined || hashText(hashed.hash) !== hash) return false;
    // The file is overwritten without truncating, which is safe for concurrent callers: they write the same bytes.
    const options = { flag: constants.O_WRONLY | constants.O_CREAT, mode: PRIVATE_FILE_MODE, flush: true };
    await onDisk(() => writeFile(outboardPath, hashed.outboard, options));
    return true;
  }

  async createPartial(byteLength: number): Promise<{ readonly file: string; readonly content: PartialContent }> {
    const names = await this.#newNames();
    const { dataPath, outboardPath } = names;
    const content = await onDisk(() => PartialFile.open(byteLength, dataPath, outboardPath, true));
    await onDisk(() => this.#syncNames(names));
    return { file: names.file, content };
  }

  openPartial(file: string, byteLength: number): Promise<PartialContent> {
    const { dataPath, outboardPath } = this.#namesOf(file);
    return onDisk(() => PartialFile.open(byteLength, dataPath, outboardPath, false));
  }

  async remove(file: string): Promise<void> {
    await onDisk(() => removeFiles(this.#namesOf(file)));
    this.#created.delete(file);
  }

  async removeOrphans(isKnown: (file: string) => boolean): Promise<number> {
    let count = 0;
    for (const folder of await readdir(this.#directory)) {
      for (const name of await readdir(join(this.#directory, folder))) {
        const file = name.slice(0, name.indexOf("."));
        if (this.#created.has(file) || isKnown(file)) continue;
        await rm(join(this.#directory, folder, name), { force: true });
        count += 1;
      }
    }
    return count;
  }

  close(): Promise<void> {
    return this.#threads.close();
  }

  #tools(): StageTools {
    return {
      blake3: this.#blake3,
      threads: this.#threads,
      newNames: () => this.#newNames(),
      syncNames: (names) => this.#syncNames(names),
    };
  }

  async #newNames(): Promise<FileNames> {
    const file = randomBytes(NAME_BYTES).toString("hex");
    this.#created.add(file);
    const folder = join(this.#directory, file.slice(0, 2));
    if (!this.#folders.has(folder)) await makeDirectory(folder);
    this.#folders.add(folder);
    return this.#namesOf(file);
  }

  #syncNames({ file }: FileNames): Promise<void> {
    return syncDirectory(join(this.#directory, file.slice(0, 2)));
  }

  #namesOf(file: string): FileNames {
    const start = join(this.#directory, file.slice(0, 2), file);
    return { file, dataPath: `${start}${DATA}`, outboardPath: `${start}${OUTBOARD}` };
  }
}

/** Hashes a file and builds its hash tree. Returns `undefined` if the file is missing or the disk cannot read it. */
export async function hashFile(blake3: Blake3, path: string, signal?: AbortSignal): Promise<HashedContent | undefined> {
  const hasher = new BlobHasher(blake3);
  try {
    for await (const piece of (await open(path)).createReadStream()) {
      throwIfAborted(signal);
      hasher.update(piece as Buffer);
    }
  } catch (error) {
    if (isMissingFile(error) || systemErrorCode(error) === "EIO") return undefined;
    throw error;
  }
  return hasher.finish();
}
