import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { BlobStore, BlobStoreOptions } from "../store/blob-store.ts";

/** What the acceptance suite tests. The creator of the subject closes all stores. */
export interface BlobStoreSubject {
  /** Opens an empty store. */
  open(options?: Partial<BlobStoreOptions>): Promise<BlobStore>;
}

export function test(
  name: string,
  run: (subject: BlobStoreSubject) => Promise<void>,
): AcceptanceCase<BlobStoreSubject> {
  return { name, run };
}
