import { existsSync, statSync } from "node:fs";
import { mkdtemp, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { DocumentOptions, SharedDocument } from "@aspenjs/docs-crdt";
import { copyClosedFile, SqliteStore } from "@aspenjs/docs-crdt/internal/sqlite";
import { openDocument, repairDocument, type RepairDocumentOptions } from "@aspenjs/docs-crdt/sqlite";
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import {
  heldFileError,
  ifPresent,
  isHeldFile,
  isShortage,
  makeDirectory,
  open,
  readFile,
  replaceFile,
  rm,
  shortageError,
  systemErrorCode,
  type DirectoryGuard,
} from "@aspenjs/runtime/internal/fs";
import { temporaryFilesOnDisk } from "../../foundation/temporary-files.ts";
import type { ClosedFiles, DocumentFiles } from "../../foundation/document-files.ts";

/** Stores this node's replicas of documents, one SQLite file each. */
export class DocumentDirectory implements DocumentFiles {
  readonly temporary = temporaryFilesOnDisk({ open, readFile, rm });
  readonly #guard: DirectoryGuard | undefined;
  readonly #path: string;
  readonly #temporaryPath: string;
  readonly #progressPath: string;

  readonly closed: ClosedFiles = {
    openIndex: async (isReset) => {
      this.#assertPresent();
      const path = join(this.#path, "index");
      if (isReset) await onDisk(() => removeDatabase(path));
      return SqliteStore.open(path, { isDirectoryLocked: true });
    },
    list: async () => {
      const names = (await onDisk(() => ifPresent(readdir(this.#path)))) ?? [];
      return names.flatMap((name) => /^[0-9a-f]{64}(?=\.sqlite$)/.exec(name)?.[0] ?? []);
    },
    sizeOf: (documentId) =>
      onDisk(async () => {
        // A missing file is common, and only the synchronous call reports it without the cost of an error.
        const [file, wal] = ["", "-wal"].map((end) =>
          statSync(this.#pathOf(documentId) + end, { throwIfNoEntry: false }),
        );
        return file && file.size + (wal?.size ?? 0);
      }),
    copy: async (documentId, target) => {
      const path = this.#pathOf(documentId);
      if (existsSync(`${path}-wal`)) return false;
      try {
        await copyClosedFile(path, target);
        return true;
      } catch (error) {
        // Returning `false` makes the caller open the replica, which reports the damage and starts a repair.
        if (AspenError.isCode(error, "corrupt")) return false;
        throw error;
      }
    },
  };

  constructor(path: string, guard?: DirectoryGuard) {
    this.#guard = guard;
    this.#path = path;
    this.#temporaryPath = join(path, "temporary");
    this.#progressPath = join(path, "transfers");
  }

  async open(documentId: string, options: DocumentOptions): Promise<SharedDocument> {
    this.#assertPresent();
    return await openDocument({ path: this.#pathOf(documentId), isDirectoryLocked: true, ...options });
  }

  async repair(documentId: string, options: Omit<RepairDocumentOptions, "path">): Promise<void> {
    this.#assertPresent();
    await onDisk(() => repairDocument({ path: this.#pathOf(documentId), ...options }));
  }

  async remove(documentId: string): Promise<void> {
    this.#assertPresent();
    const path = this.#pathOf(documentId);
    await onDisk(async () => {
      // The document's own file is removed last, so that an interrupted removal is noticed and repeated.
      for (const file of [`${path}-repair`, path]) await removeDatabase(file);
    });
  }

  async readProgress(): Promise<Uint8Array | undefined> {
    return await onDisk(() => ifPresent(readFile(this.#progressPath)));
  }

  async writeProgress(bytes: Uint8Array): Promise<void> {
    this.#assertPresent();
    await onDisk(async () => {
      await makeDirectory(this.#path);
      await replaceFile(this.#progressPath, bytes);
    });
  }

  async createTemporaryDirectory(): Promise<string> {
    this.#assertPresent();
    return await onDisk(async () => {
      await makeDirectory(this.#temporaryPath);
      return mkdtemp(join(this.#temporaryPath, "copies-"));
    });
  }

  /**
   * Removes the temporary files that a killed process has left behind, because they contain the private keys of
   * documents.
   */
  async removeTemporaryFiles(): Promise<void> {
    await onDisk(() => rm(this.#temporaryPath, { recursive: true, force: true }));
  }

  /** Keeps the node from creating a removed directory again, and from changing one that has taken its place. */
  #assertPresent(): void {
    const loss = this.#guard?.findLossQuickly();
    if (loss !== undefined) throw loss.cause;
  }

  #pathOf(documentId: string): string {
    return join(this.#path, `${documentId}.sqlite`);
  }
}

async function removeDatabase(path: string): Promise<void> {
  for (const suffix of ["-synced", "-wal", "-shm", ""]) await rm(path + suffix, { force: true });
}

/**
 * Converts file system errors into `AspenError`s, so that a disk fault does not end the node, which tries again later.
 */
async function onDisk<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const code = systemErrorCode(error);
    if (!isError(error) || error instanceof AspenError || code === "") throw error;
    if (isShortage(error)) throw shortageError(error);
    if (isHeldFile(error)) throw heldFileError(error);
    const isFull = code === "ENOSPC" || code === "EDQUOT";
    throw new AspenError(isFull ? "disk_full" : "internal", `the directory of documents: ${error.message}`, {
      cause: error,
    });
  }
}
