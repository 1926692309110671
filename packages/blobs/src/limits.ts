import { GROUP_BYTES } from "./blake3/blake3.ts";

const MIB = 1_048_576;

/** Every limit of this package. Beyond a limit the caller gets a typed error; no value is clamped. */
export const limits = {
  /** The size limit of a blob: 16 TiB. Larger sizes that a peer claims are rejected before anything is allocated. */
  blobBytesMax: 2 ** 44,
  /**
   * Content up to this size is stored in the catalog itself. It is one leaf of a hash tree, so it needs no tree file.
   */
  inlineBytesMax: GROUP_BYTES,
  /** How many bytes `read` returns at once. Use `stream` or `open` for more. */
  readBytesMax: 256 * MIB,
  /** How many byte ranges one read or fetch can ask for. */
  rangesMax: 1_024,
  tagBytesMax: 1_024,
  pageItemsMax: 1_000,
  /** How many children one collection or hash sequence can have. */
  childrenMax: 1_000_000,
  childNameBytesMax: 4_096,
  /** How many files a directory can have when it is added as one stream. The next limit is for the stream's index. */
  directoryFilesMax: 50_000,
  directoryIndexBytesMax: 8 * MIB,
  /** The size of all names of a collection together, which are stored in its first child. */
  collectionNamesBytesMax: 64 * MIB,
  /** How many bytes of a blob are received between two background syncs. After a crash they are verified again. */
  unsyncedBytesMax: 64 * MIB,
  /** How many records a garbage collection removes in one transaction. */
  removedRecordsMax: 256,
  /** How many hashes one status request to a peer can ask about. */
  askedHashesMax: 1_000,
  requestBytesMax: 65_536,
  /** How many groups of 16 KiB one request to a provider asks for, which makes 256 KiB. */
  windowGroups: 16,
  /**
   * How many requests to one provider can be outstanding. Together with `writingBytesMax`, this bounds what a killed
   * process must fetch again to 1 MiB.
   */
  windowsPerProviderMax: 3,
  /** How many groups of 16 KiB one frame of a response has. With their hashes they fit one fragment of the transport. */
  frameGroups: 3,
  /** How much received content can wait to be written to the disk. */
  writingBytesMax: 262_144,
  /** Received content is collected until there is this much, and then written in one batch. */
  writeBytesMin: 131_072,
  /** How many streams one peer can use to fetch from this store. The next limit is for all peers together. */
  servedStreamsPerPeerMax: 8,
  servedStreamsMax: 64,
  /** How many blobs are fetched at a time. Others wait by priority. */
  fetchesMax: 8,
  waitingFetchesMax: 10_000,
  providersMax: 32,
  /** How often one fetch tries to use a provider before it gives that provider up. */
  attemptsMax: 3,
  retryDelayMs: 250,
  openTimeoutMs: 5_000,
  /** A provider is dropped when a request to it is pending and it sends nothing for this long. */
  silenceMaxMs: 15_000,
} as const;
