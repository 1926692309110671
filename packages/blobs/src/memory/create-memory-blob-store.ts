import type { Clock } from "@aspenjs/runtime";
import { BlobStore, type BlobStoreOptions } from "../store/blob-store.ts";
import { MemoryCatalog } from "./memory-catalog.ts";
import { MemoryContentFiles } from "./memory-content-files.ts";

/** The clock of an in-memory store, and what protects blobs from garbage collection. */
export interface MemoryBlobStoreOptions extends Partial<BlobStoreOptions> {
  /** The clock that times the grace period of new content. Without a clock, time stands still. */
  readonly clock?: Clock;
}

/** Creates a blob store in memory, for tests and simulations. */
export function createMemoryBlobStore({ clock, ...options }: MemoryBlobStoreOptions = {}): BlobStore {
  return new BlobStore({
    catalog: new MemoryCatalog(),
    files: new MemoryContentFiles(),
    wallMs: () => clock?.wallMs() ?? 0,
    options: { graceMs: 0, ...options },
  });
}
