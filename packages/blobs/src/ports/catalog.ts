import type { BlobHash, BlobReference } from "../hash/blob-hash.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";

/** Where the content of a blob lies. `file` is a name that `ContentFiles` gave. */
export type BlobPlace =
  | { readonly kind: "inline" }
  | { readonly kind: "file"; readonly file: string }
  /** The content stays in a file of the user, which must not change. Its outboard is in `file`. */
  | { readonly kind: "external"; readonly file: string; readonly path: string; readonly modifiedMs: number }
  | {
      readonly kind: "partial";
      readonly file: string;
      /** Groups that are durable, with their pairs. */
      readonly synced: GroupRanges;
      /** Further groups that may have been written. After a crash they are verified again. */
      readonly touched: GroupRanges;
    };

/** What the catalog keeps about a complete blob. */
export interface BlobRecord {
  readonly hash: BlobHash;
  readonly byteLength: number;
  readonly place: BlobPlace;
  /** Wall clock of the last time that the content was added. A garbage collection spares what is new. */
  readonly addedMs: number;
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
 * What a store knows of its blobs, and its tags. Reads and writes are synchronous, so that a decision and its change
 * happen in one turn of the event loop.
 */
export interface BlobCatalog {
  find(hash: BlobHash): BlobRecord | undefined;
  /** In the order of hashes. */
  list(page: CatalogPage): readonly BlobRecord[];
  inlineContent(hash: BlobHash): Uint8Array;
  hasFile(file: string): boolean;
  findTag(name: string): BlobTag | undefined;
  /** In the order of names in UTF-8. */
  listTags(prefix: string, page: CatalogPage): readonly BlobTag[];
  /** All changes or none. They survive a kill of the process at once, and a power cut after `flush`. */
  write(changes: readonly CatalogChange[]): void;
  flush(): Promise<void>;
  close(): Promise<void>;
}
