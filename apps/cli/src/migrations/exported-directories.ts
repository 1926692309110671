import type { BlobClient, BlobContent } from "@aspenjs/client";
import type { CheckedStore } from "@aspenjs/operator/internal";

/**
 * Returns the directory whose list of hashes is the value of the key, if the cluster has that directory. For a tag of a
 * directory, an export up to 0.8.0 has only this list. A tag that named just the list would not keep the files.
 */
export async function storedDirectoryAt(
  { store, blobs }: { readonly store: Pick<CheckedStore, "get">; readonly blobs: Pick<BlobClient, "getDirectory"> },
  key: string,
  signal: AbortSignal,
): Promise<BlobContent | undefined> {
  const { entry } = await store.get({ key, omitLargeValues: true }, { signal });
  return entry?.blob && blobs.getDirectory(entry.blob.hash, {}, { signal });
}
