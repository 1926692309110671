import { join } from "node:path";
import { anExactObject } from "@aspenjs/runtime/internal";
import { makeDirectory, realDirectory } from "@aspenjs/runtime/internal/fs";
import { STORE_FIELDS } from "../arguments/store-arguments.ts";
import { lockStore } from "../sqlite/lock-store.ts";
import { SqliteCatalog } from "../sqlite/sqlite-catalog.ts";
import { BlobStore, type BlobStoreOptions } from "../store/blob-store.ts";
import { FsContentFiles } from "./fs-content-files.ts";
import { A_PATH } from "./path-arguments.ts";
import { StoreThreads } from "./workers/store-threads.ts";
import { storageError } from "./storage-error.ts";

const GRACE_MS_DEFAULT = 300_000;
export const CATALOG_FILE = "catalog.sqlite";
const LOCK_FILE = "blobs.lock";
export const CONTENT_FOLDER = "content";
const OPTIONS = anExactObject({ ...STORE_FIELDS, directory: A_PATH });

/** Where a blob store keeps its files, and what protects blobs from garbage collection. */
export interface FsBlobStoreOptions extends Partial<BlobStoreOptions> {
  /** The directory of the store, which is created if it is missing. One process at a time can open it. */
  readonly directory: string;
}

/**
 * Opens a store on the disk.
 * @throws AspenError `conflict` if it is open already, `disk_full`, `corrupt`, or `unsupported` for a later format
 * @example
 * const store = await openBlobStore({ directory });
 * const { hash } = await store.add(bytes, { tag: "greeting" });
 */
export async function openBlobStore(given: FsBlobStoreOptions): Promise<BlobStore> {
  OPTIONS(given, "options");
  const { directory: named, graceMs = GRACE_MS_DEFAULT, ...options } = given;
  try {
    const directory = realDirectory(named);
    const contentDirectory = join(directory, CONTENT_FOLDER);
    await makeDirectory(contentDirectory);
    const unlock = await lockStore(join(directory, LOCK_FILE));
    try {
      const threads = new StoreThreads();
      const catalogPath = join(directory, CATALOG_FILE);
      const catalog = await SqliteCatalog.open(catalogPath, () => threads.checkpoint(catalogPath));
      return new BlobStore({
        catalog,
        files: new FsContentFiles(contentDirectory, threads),
        wallMs: () => Date.now(),
        options: { graceMs, ...options },
        onClose: unlock,
      });
    } catch (error) {
      unlock();
      throw error;
    }
  } catch (error) {
    throw storageError(error);
  }
}
