import { join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { A_FUNCTION, anExactObject, optional } from "@aspenjs/runtime/internal";
import {
  copyFile,
  diskSpace,
  fileLength,
  isHeldFile,
  isPresent,
  isShortage,
  realDirectory,
  systemErrorCode,
} from "@aspenjs/runtime/internal/fs";
import type { BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import { SqliteCatalog } from "../sqlite/sqlite-catalog.ts";
import { BlobStore, type ListedBlob } from "../store/blob-store.ts";
import { FsContentFiles } from "./fs-content-files.ts";
import { CATALOG_FILE, CONTENT_FOLDER } from "./open-blob-store.ts";
import { A_PATH } from "./path-arguments.ts";
import { storageError } from "./storage-error.ts";
import { StoreThreads } from "./workers/store-threads.ts";

/** Which store to examine, and where temporary files may go. */
export interface ExamineBlobStoreOptions {
  /** The directory of the store. No process may have the store open, or open it during the examination. */
  readonly directory: string;
  /** The directory for a temporary copy of the catalog, which is needed because SQLite changes files that it reads. */
  readonly scratchDirectory: string;
  readonly onProgress?: (doneBytes: number, bytesTotal: number) => void;
}

/** Which blobs of a closed store do not match their hashes, or why that could not be found out. */
export type BlobStoreExamination =
  | { readonly kind: "missing" }
  | {
      readonly kind: "examined";
      readonly blobCount: number;
      readonly byteLength: number;
      readonly damaged: readonly BlobHash[];
    }
  /** The catalog is damaged, or was written by a later release. */
  | { readonly kind: "unreadable"; readonly problem: string }
  /** The temporary copy of the catalog does not fit into the scratch directory. */
  | { readonly kind: "noRoom"; readonly neededBytes: number; readonly availableBytes: number };

const OPTIONS = anExactObject({ directory: A_PATH, scratchDirectory: A_PATH, onProgress: optional(A_FUNCTION) });

/** Compares all complete blobs with their hashes. Changes nothing in the directory. */
export async function examineBlobStore(options: ExamineBlobStoreOptions): Promise<BlobStoreExamination> {
  OPTIONS(options, "options");
  const { directory, scratchDirectory } = options;
  if (realDirectory(directory) === realDirectory(scratchDirectory)) {
    throw new AspenError("invalid_request", "options.scratchDirectory must not be the directory of the store");
  }
  const original = join(directory, CATALOG_FILE);
  const copy = join(scratchDirectory, CATALOG_FILE);
  const [catalogBytes, logBytes] = await Promise.all([fileLength(original), fileLength(`${original}-wal`)]);
  if (catalogBytes === undefined) return { kind: "missing" };
  const neededBytes = catalogBytes + (logBytes ?? 0);
  const { availableBytes } = await diskSpace(scratchDirectory);
  if (availableBytes < neededBytes) return { kind: "noRoom", neededBytes, availableBytes };
  try {
    await copyFile(original, copy);
    if (logBytes !== undefined) await copyFile(`${original}-wal`, `${copy}-wal`);
    if (await isPresent(`${original}-synced`)) {
      await copyFile(`${original}-synced`, `${copy}-synced`);
    }
    const catalog = await SqliteCatalog.open(copy, () => Promise.resolve());
    const files = new FsContentFiles(join(directory, CONTENT_FOLDER), new StoreThreads());
    const store = new BlobStore({ catalog, files, wallMs: () => 0, options: { graceMs: 0 } });
    try {
      return await examineContent(store, options);
    } finally {
      await store.close();
    }
  } catch (error) {
    if (isShortage(error) || isHeldFile(error) || systemErrorCode(error) === "SQLITE_CANTOPEN") {
      throw storageError(error);
    }
    return { kind: "unreadable", problem: storageError(error).message };
  }
}

async function examineContent(
  store: BlobStore,
  { onProgress = () => {} }: ExamineBlobStoreOptions,
): Promise<BlobStoreExamination> {
  let blobCount = 0;
  let bytesTotal = 0;
  for (const { byteLength } of completeBlobs(store)) {
    blobCount += 1;
    bytesTotal += byteLength;
  }
  const damaged: BlobHash[] = [];
  let doneBytes = 0;
  for (const { hash, byteLength } of completeBlobs(store)) {
    const before = doneBytes;
    try {
      for await (const piece of store.stream(hash)) {
        doneBytes += piece.byteLength;
        onProgress(doneBytes, bytesTotal);
      }
    } catch (error) {
      if (!(error instanceof AspenError) || isShortage(error)) throw error;
      damaged.push(hash);
    }
    doneBytes = before + byteLength;
  }
  return { kind: "examined", blobCount, byteLength: bytesTotal, damaged };
}

/** Yields the complete blobs of the store. Partial blobs are skipped: they are verified when their fetch continues. */
function* completeBlobs(store: BlobStore): Generator<ListedBlob, undefined> {
  const limit = limits.pageItemsMax;
  for (let page = store.list({ limit }); page.length > 0;) {
    yield* page.filter(({ isComplete }) => isComplete);
    const last = page.at(-1);
    page = last === undefined ? [] : store.list({ after: last.hash, limit });
  }
}
