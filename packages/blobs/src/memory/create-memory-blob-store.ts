import type { Clock } from "@aspenjs/runtime";
import { anExactObject, optional, withMethods } from "@aspenjs/runtime/internal";
import { STORE_FIELDS } from "../arguments/store-arguments.ts";
import { BlobStore, type BlobStoreOptions } from "../store/blob-store.ts";
import { MemoryCatalog } from "./memory-catalog.ts";
import { MemoryContentFiles } from "./memory-content-files.ts";

/** The clock of an in-memory store, and what protects blobs from garbage collection. */
export interface MemoryBlobStoreOptions extends Partial<BlobStoreOptions> {
  /** The clock that times the grace period of new content. Without a clock, time stands still. */
  readonly clock?: Clock;
}

const OPTIONS = anExactObject({ ...STORE_FIELDS, clock: optional(withMethods("a Clock", "wallMs")) });

/** Creates a blob store in memory, for tests and simulations. */
export function createMemoryBlobStore(given: MemoryBlobStoreOptions = {}): BlobStore {
  OPTIONS(given, "options");
  const { clock, graceMs = 0, ...options } = given;
  return new BlobStore({
    catalog: new MemoryCatalog(),
    files: new MemoryContentFiles(),
    wallMs: () => clock?.wallMs() ?? 0,
    options: { graceMs, ...options },
  });
}
