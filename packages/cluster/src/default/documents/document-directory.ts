import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { AspenError } from "@aspenjs/api";
import {
  ifPresent,
  isShortage,
  makeDirectory,
  replaceFile,
  shortageError,
  systemErrorCode,
} from "@aspenjs/runtime/internal/fs";
import type { DocumentOptions, SharedDocument } from "@aspenjs/docs-crdt";
import { openDocument, repairDocument, type RepairDocumentOptions } from "@aspenjs/docs-crdt/sqlite";
import type { DocumentFiles } from "../../documents/document-files.ts";

/** The copies of a node, a SQLite file each. */
export class DocumentDirectory implements DocumentFiles {
  readonly #path: string;
  readonly #temporaryPath: string;
  readonly #progressPath: string;

  constructor(path: string) {
    this.#path = path;
    this.#temporaryPath = join(path, "temporary");
    this.#progressPath = join(path, "transfers");
  }

  open(documentId: string, options: DocumentOptions): Promise<SharedDocument> {
    return openDocument({ path: this.#pathOf(documentId), isDirectoryLocked: true, ...options });
  }

  repair(documentId: string, options: Omit<RepairDocumentOptions, "path">): Promise<void> {
    return onDisk(() => repairDocument({ path: this.#pathOf(documentId), ...options }));
  }

  async remove(documentId: string): Promise<void> {
    const path = this.#pathOf(documentId);
    await onDisk(async () => {
      // The document itself comes last, so that an interrupted removal is repeated.
      for (const file of [`${path}-repair`, path]) {
        for (const suffix of ["-synced", "-wal", "-shm", ""]) await rm(file + suffix, { force: true });
      }
    });
  }

  async readProgress(): Promise<Uint8Array | undefined> {
    return await onDisk(() => ifPresent(readFile(this.#progressPath)));
  }

  async writeProgress(bytes: Uint8Array): Promise<void> {
    await onDisk(async () => {
      await makeDirectory(this.#path);
      await replaceFile(this.#progressPath, bytes);
    });
  }

  async createTemporaryDirectory(): Promise<string> {
    return await onDisk(async () => {
      await makeDirectory(this.#temporaryPath);
      return mkdtemp(join(this.#temporaryPath, "copies-"));
    });
  }

  /** What processes have left that were killed: documents contain their private keys. */
  async removeTemporaryFiles(): Promise<void> {
    await onDisk(() => rm(this.#temporaryPath, { recursive: true, force: true }));
  }

  #pathOf(documentId: string): string {
    return join(this.#path, `${documentId}.sqlite`);
  }
}

/** A fault of this disk does not end the node, which tries again later. */
async function onDisk<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const code = systemErrorCode(error);
    if (!(error instanceof Error) || error instanceof AspenError || code === "") throw error;
    if (isShortage(error)) throw shortageError(error);
    const isFull = code === "ENOSPC" || code === "EDQUOT";
    throw new AspenError(isFull ? "disk_full" : "internal", `the directory of documents: ${error.message}`, {
      cause: error,
    });
  }
}
