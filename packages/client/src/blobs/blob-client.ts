import type {
  BlobCollection,
  CallOptions,
  MemberBlobVerification,
  StoredBlob,
  StoredBlobStatus,
  TransferOptions,
  ValueSource,
} from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";

/** Options of `blobs.add`: how the uploaded blob is kept, and what kind of source it comes from. */
export interface AddBlobOptions extends TransferOptions {
  /** Names the blob, which then stays until the tag is deleted. Default: its hash, a tag that `delete` removes too. */
  readonly tag?: string;
  /** The size of the source, if it is known. A node without room for this many bytes rejects the call at once. */
  readonly byteLength?: number;
  /**
   * The source is a directory: the line of `encodeDirectoryIndex` of `@aspenjs/blobs`, then the content of its files. They
   * become blobs of their own, in one collection. Needs a ticket for all keys.
   */
  readonly isDirectory?: boolean;
}

/** A range of bytes, from `start` (inclusive) to `end` (exclusive). The default is the whole blob. */
export interface BlobRange {
  readonly start?: number;
  readonly end?: number;
}

/** The bytes of a blob, or of a range of it, in chunks. */
export interface BlobContent extends AsyncIterable<Uint8Array> {
  /** The size of the whole blob. */
  readonly byteLength: number;
}

/** A name that keeps a blob in the cluster although no key refers to it. */
export interface BlobTag extends ValueBlob {
  readonly name: string;
}

/** Asks for one page of blobs or tags. */
export interface BlobListRequest {
  /** Continues the list after this name or hash, which is that of the last item of the previous page. */
  readonly after?: string;
  /** The size of the page. The default and the maximum are 1,000. */
  readonly limit?: number;
}

/** One page of blobs or tags. */
export interface BlobList<Item> {
  readonly items: readonly Item[];
  /** Whether more items follow this page. */
  readonly isTruncated: boolean;
}

/** Names for blobs. A tag is the key `blob-tags/NAME`, so tickets, watches and scans apply to it like to any key. */
export interface BlobTags {
  /** Creates or moves a tag. @throws AspenError `not_found` if no member has the blob */
  set(name: string, hash: string, options?: CallOptions): Promise<BlobTag>;
  get(name: string, options?: CallOptions): Promise<BlobTag | undefined>;
  /** Lists one page of tags, in the order of their names. */
  list(request?: BlobListRequest & { readonly prefix?: string }, options?: CallOptions): Promise<BlobList<BlobTag>>;
  /** Deletes a tag. @returns whether there was such a tag */
  delete(name: string, options?: CallOptions): Promise<boolean>;
}

/**
 * Content of any size under its BLAKE3 hash, on the nodes of the cluster. Large values are such blobs. A blob stays while a
 * key names it, and a few minutes longer.
 */
export interface BlobClient {
  readonly tags: BlobTags;
  /**
   * Uploads a blob, and resolves when its content is durable on enough members. It stays until it or its tag is deleted.
   * @throws AspenError `forbidden` if the ticket may not write the tag
   */
  add(source: ValueSource, options?: AddBlobOptions): Promise<ValueBlob>;
  /** Reads a blob or a range of it. Every piece is verified against the hash. @throws AspenError `not_found` */
  get(hash: string, range?: BlobRange, options?: TransferOptions): Promise<BlobContent>;
  /**
   * Reads a directory blob from byte `start` on, in the stream format that `add` takes. Returns `undefined` if the blob
   * is not a directory.
   * @throws AspenError `not_found`
   */
  getDirectory(
    hash: string,
    range?: Pick<BlobRange, "start">,
    options?: TransferOptions,
  ): Promise<BlobContent | undefined>;
  /** The blobs that the answering node knows, in the order of their hashes. */
  list(request?: BlobListRequest, options?: CallOptions): Promise<BlobList<StoredBlob>>;
  /**
   * Returns which members have a blob, or `undefined` if no member has it and no key refers to it.
   * @throws AspenError `forbidden` if the ticket has key prefixes, and none of its keys names the blob
   */
  status(hash: string, options?: CallOptions): Promise<StoredBlobStatus | undefined>;
  /**
   * Removes a blob from all members, with the tag that is named by its hash. Needs a ticket with access `admin`.
   * @throws AspenError `not_found`; `conflict` while another tag, a key or a write needs it
   */
  delete(hash: string, options?: CallOptions): Promise<void>;
  /**
   * Makes all members remove the blobs that no key has named for a while, as they do by themselves too. Needs a ticket with
   * access `admin`.
   */
  collect(request?: { readonly isDryRun?: boolean }, options?: CallOptions): Promise<readonly BlobCollection[]>;
  /**
   * Makes every member verify all its blobs against their hashes now, which members otherwise do once a week. Damaged
   * content is fetched from other members. Resolves when the members have begun. Needs a ticket with access `admin`.
   */
  startVerification(options?: CallOptions): Promise<readonly MemberBlobVerification[]>;
  /** Returns the progress of each member in verifying its blobs. Needs a ticket with access `admin`. */
  verification(options?: CallOptions): Promise<readonly MemberBlobVerification[]>;
  /**
   * A client ticket that can read this blob and nothing else, with `client.blobs.get`. The blob stays as long as the ticket is
   * valid. Needs a ticket with access `admin`.
   */
  ticket(hash: string, options?: CallOptions & { readonly ttlMs?: number }): Promise<string>;
}
