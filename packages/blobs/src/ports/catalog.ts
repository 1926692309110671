import type { BlobHash, BlobReference } from "../hash/blob-hash.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";

/** Where the content of a blob is stored. `inline` means in the catalog. `file` is a name from `ContentFiles`. */
export type BlobPlace =
  | { readonly kind: "inline" }
  | { readonly kind: "file"; readonly file: string }
  /** The content stays in a file of the user, which must not change. Only its hash tree is stored under `file`. */
  | { readonly kind: "external"; readonly file: string; readonly path: string; readonly modifiedMs: number }
  | {
      readonly kind: "partial";
      readonly file: string;
      /** The groups (16 KiB blocks) that are durable, together with the hashes that prove them. */
      readonly synced: GroupRanges;
      /** Further groups that may have been written. After a crash they are verified again. */
      readonly touched: GroupRanges;
    };

/** What the catalog keeps about a complete or partial blob. */
export interface BlobRecord {
  readonly hash: BlobHash;
  readonly byteLength: number;
  readonly place: BlobPlace;
  /** When the content was last added, in milliseconds since 1970. Garbage collection spares recent content. */
  readonly addedMs: number;
  /** When a garbage collection first found the blob unprotected, in milliseconds since 1970. */
  readonly unusedSinceMs?: number;
}

/** A name that keeps a blob from garbage collection until the tag is deleted. */
export interface BlobTag {
  readonly name: string;
  readonly reference: BlobReference;
}

export type CatalogChange =
  | { readonly kind: "put"; readonly record: BlobRecord; readonly content?: Uint8Array }
  | { readonly kind: "remove"; readonly hash: BlobHash }
  | { readonly kind: "tag"; readonly tag: BlobTag }
  | { readonly kind: "untag"; readonly name: string };

/** Which items of a list to return: those after `after`, at most `count`. */
export interface CatalogPage {
  readonly after: string | undefined;
  readonly count: number;
}

/**
 * The database of a store, with a record for each blob and the tags. Reads and writes are synchronous, so that nothing
 * can come between a check and the change that depends on it.
 */
export interface BlobCatalog {
  find(hash: BlobHash): BlobRecord | undefined;
  /** Returns one page of records, sorted by hash. */
  list(page: CatalogPage): readonly BlobRecord[];
  inlineContent(hash: BlobHash): Uint8Array;
  hasFile(file: string): boolean;
  findTag(name: string): BlobTag | undefined;
  /** Returns one page of the tags that start with the prefix, sorted by the UTF-8 bytes of their names. */
  listTags(prefix: string, page: CatalogPage): readonly BlobTag[];
  /** Applies all changes or none. They survive a kill of the process at once, and a power cut after `flush`. */
  write(changes: readonly CatalogChange[]): void;
  flush(): Promise<void>;
  close(): Promise<void>;
}
