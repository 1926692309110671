import type {
  BlobCollection,
  CallOptions,
  MemberBlobVerification,
  StoredBlob,
  StoredBlobStatus,
  TransferOptions,
  ValueBlob,
  ValueSource,
} from "@aspenjs/api";

/** How an uploaded blob is kept, and what its source is. */
export interface AddBlobOptions extends TransferOptions {
  /** Names the blob, which then stays until the tag is deleted. */
  readonly tag?: string;
  /** If it is known: a node without room for this much refuses the call at once. */
  readonly byteLength?: number;
  /**
   * The source is a directory: the line of `encodeDirectoryIndex` of `@aspenjs/blobs`, then the content of its files. They
   * become blobs of their own, in one collection. Needs a ticket for all keys.
   */
  readonly isDirectory?: boolean;
}

/** Bytes from `start` up to, and without, `end`. Default: all. */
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
  /** The last item of the page before. */
  readonly after?: string;
  /** At most and by default 1,000. */
  readonly limit?: number;
}

/** One page of blobs or tags. */
export interface BlobList<Item> {
  readonly items: readonly Item[];
  /** More items follow. */
  readonly isTruncated: boolean;
}

/** Names for blobs. A tag is the key `blob-tags/NAME`, so tickets, watches and scans apply to it like to any key. */
export interface BlobTags {
  /** Creates or moves a tag. @throws AspenError `not_found` if no member has the blob */
  set(name: string, hash: string, options?: CallOptions): Promise<BlobTag>;
  get(name: string, options?: CallOptions): Promise<BlobTag | undefined>;
  /** In the order of their names. */
  list(request?: BlobListRequest & { readonly prefix?: string }, options?: CallOptions): Promise<BlobList<BlobTag>>;
  /** @returns whether there was such a tag */
  delete(name: string, options?: CallOptions): Promise<boolean>;
}

/**
 * Content of any size under its BLAKE3 hash, on the nodes of the cluster. Large values are such blobs. A blob stays while a
 * key names it, and a few minutes longer.
 */
export interface BlobClient {
  readonly tags: BlobTags;
  /** Resolves when the content is durable on enough members. */
  add(source: ValueSource, options?: AddBlobOptions): Promise<ValueBlob>;
  /** Every piece is compared with the hash. @throws AspenError `not_found` */
  get(hash: string, range?: BlobRange, options?: TransferOptions): Promise<BlobContent>;
  /**
   * Reads a directory as the stream that `add` took, from `start` on. `undefined`: the blob is none.
   * @throws AspenError `not_found`
   */
  getDirectory(
    hash: string,
    range?: Pick<BlobRange, "start">,
    options?: TransferOptions,
  ): Promise<BlobContent | undefined>;
  /** The blobs that the answering node knows, in the order of their hashes. */
  list(request?: BlobListRequest, options?: CallOptions): Promise<BlobList<StoredBlob>>;
  /** Which members have a blob. `undefined`: none has it, and no key names it. */
  status(hash: string, options?: CallOptions): Promise<StoredBlobStatus | undefined>;
  /**
   * Removes a blob from all members. Needs a ticket with access `admin`.
   * @throws AspenError `not_found`; `conflict` while a key or a write needs it
   */
  delete(hash: string, options?: CallOptions): Promise<void>;
  /**
   * Makes all members remove the blobs that no key has named for a while, as they do by themselves too. Needs a ticket with
   * access `admin`.
   */
  collect(request?: { readonly isDryRun?: boolean }, options?: CallOptions): Promise<readonly BlobCollection[]>;
  /**
   * Has every member compare all its blobs with their hashes now, which they do once a week by themselves. What is damaged is
   * fetched from other members. Resolves when they have begun. Needs a ticket with access `admin`.
   */
  startVerification(options?: CallOptions): Promise<readonly MemberBlobVerification[]>;
  /** How far the members are. Needs a ticket with access `admin`. */
  verification(options?: CallOptions): Promise<readonly MemberBlobVerification[]>;
  /**
   * A client ticket that can read this blob and nothing else, with `client.blobs.get`. The blob stays as long as the ticket is
   * valid. Needs a ticket with access `admin`.
   */
  ticket(hash: string, options?: CallOptions & { readonly ttlMs?: number }): Promise<string>;
}
