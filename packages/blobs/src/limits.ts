import { GROUP_BYTES } from "./blake3/blake3.ts";

const MIB = 1_048_576;

/** Every limit of this package. Beyond a limit the caller gets a typed error; no value is clamped. */
export const limits = {
  /** 16 TiB. Larger sizes that a peer claims are refused before anything is allocated. */
  blobBytesMax: 2 ** 44,
  /** Content up to this size is stored in the catalog. It is one group, so it has no outboard. */
  inlineBytesMax: GROUP_BYTES,
  /** What `read` returns at once. Use `stream` or `open` for more. */
  readBytesMax: 256 * MIB,
  /** Byte ranges of one read or fetch. */
  rangesMax: 1_024,
  tagBytesMax: 1_024,
  pageItemsMax: 1_000,
  /** Children of one collection or hash sequence. */
  childrenMax: 1_000_000,
  childNameBytesMax: 4_096,
  /** Files of a directory that becomes a collection as one stream, and the length of its index. */
  directoryFilesMax: 50_000,
  directoryIndexBytesMax: 8 * MIB,
  /** The names of a collection together, in its first child. */
  collectionNamesBytesMax: 64 * MIB,
  /** Bytes that a partial blob takes before a background sync starts. They are hashed again after a crash. */
  unsyncedBytesMax: 64 * MIB,
  /** Records that a garbage collection removes in one transaction. */
  removedRecordsMax: 256,
  /** Hashes in one question to a peer. */
  askedHashesMax: 1_000,
  requestBytesMax: 65_536,
  /** Groups of one request to a provider: 256 KiB. */
  windowGroups: 16,
  /**
   * Requests to one provider that wait for their answers. Together with `writingBytesMax` they are what a killed process
   * must fetch again: 1 MiB.
   */
  windowsPerProviderMax: 3,
  /** Groups of one frame of an answer. With their pairs they fit one fragment of the transport. */
  frameGroups: 3,
  /** Received content that is not written to the disk yet. */
  writingBytesMax: 262_144,
  /** A write waits for this much content. */
  writeBytesMin: 131_072,
  /** Streams on which peers fetch from this store: of one peer, and of all. */
  servedStreamsPerPeerMax: 8,
  servedStreamsMax: 64,
  /** Blobs that are fetched at a time. Others wait by priority. */
  fetchesMax: 8,
  waitingFetchesMax: 10_000,
  providersMax: 32,
  /** Connections to one provider in one fetch. */
  attemptsMax: 3,
  retryDelayMs: 250,
  openTimeoutMs: 5_000,
  /** A provider is dropped when a request to it is pending and it sends nothing for this long. */
  silenceMaxMs: 15_000,
} as const;
