/**
 * Blob keys are the keys that keep a blob, such as tags and the keys of blob tickets. Such a key must hold a reference
 * to the blob. If it held the same content as an ordinary value, the cluster would remove the blob.
 */
import type { BlobClient } from "@aspenjs/client";
import type { KeyValueStore, LargeValueStore, ValueSource } from "@aspenjs/kv";
import { BLOB_SHARE_PREFIX } from "@aspenjs/kv/internal";
import type { CheckedStore } from "@aspenjs/operator/internal";
import { keyspaceOf } from "@aspenjs/store-kit/internal";
import { storedDirectoryAt } from "../../../migrations/exported-directories.ts";

const PREFIXES = ["blob-tags/", BLOB_SHARE_PREFIX];

export interface ImportTarget {
  readonly store: Pick<CheckedStore, "get" | "write" | "putStream">;
  readonly blobs: Pick<BlobClient, "getDirectory">;
}

interface Upload {
  readonly key: string;
  readonly byteLength: number;
  readonly source: ValueSource;
  readonly expiresAt?: number;
  /** Whether the source is a directory, as one stream of its index and its files. */
  readonly isDirectory: boolean;
}

export function isBlobKey(key: string): boolean {
  return PREFIXES.some((prefix) => key.startsWith(prefix));
}

/** Stores the content as a blob, whatever its size, and sets the key to a reference to that blob. */
export async function putBlob(
  target: ImportTarget,
  { isDirectory, ...request }: Upload,
  signal: AbortSignal,
): Promise<void> {
  if (isDirectory) {
    // The public `putStream` takes no directory, and `blobs.add` can set only a tag. The store below both takes any key.
    const inner = keyspaceOf(target.store as unknown as KeyValueStore).store as LargeValueStore;
    const options = { signal, isDirectory };
    return void (await inner.putStream(request, options));
  }
  await target.store.putStream(request, { signal });
  const { key } = request;
  const source = isBlobKey(key) ? await storedDirectoryAt(target, key, signal) : undefined;
  if (source !== undefined) {
    await putBlob(target, { ...request, byteLength: source.byteLength, source, isDirectory: true }, signal);
  }
}
