import type { CallOptions, StoredBlob } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import type { ListPage } from "../state/paged-list.ts";
import type { ClusterClient } from "./resources.ts";

export interface BlobRow extends StoredBlob {
  readonly tags: readonly string[];
  /** Whether all tags of the cluster were read. If not, the blob may have more tags than `tags`. */
  readonly hasAllTags: boolean;
}

/** Reads one page of blobs with their tags. `start` is the hash of the last blob of the previous page, or empty. */
export async function readBlobPage(
  { blobs }: ClusterClient,
  { start, rows: limit }: { readonly start: string; readonly rows: number },
  options: CallOptions,
): Promise<ListPage<BlobRow>> {
  const [page, { byHash, hasAllTags }] = await Promise.all([
    blobs.list({ limit, ...(start === "" ? {} : { after: start }) }, options),
    tagsByHash(blobs, options),
  ]);
  const rows = page.items.map((blob) => ({ ...blob, tags: byHash.get(blob.hash) ?? [], hasAllTags }));
  const last = rows.at(-1);
  return { rows, next: page.isTruncated && last !== undefined ? last.hash : undefined };
}

async function tagsByHash(
  { tags }: ClusterClient["blobs"],
  options: CallOptions,
): Promise<{ readonly byHash: ReadonlyMap<string, readonly string[]>; readonly hasAllTags: boolean }> {
  const byHash = new Map<string, string[]>();
  try {
    const { items, isTruncated } = await tags.list({ limit: limits.blobTagsRead }, options);
    // The tag that is named by the hash is left out, because the row has the hash already.
    for (const { name, hash } of items) if (name !== hash) byHash.set(hash, [...(byHash.get(hash) ?? []), name]);
    return { byHash, hasAllTags: !isTruncated };
  } catch (error) {
    // The ticket may not allow reading the keys that store the tags.
    if (!(error instanceof AspenError)) throw error;
    return { byHash, hasAllTags: false };
  }
}
