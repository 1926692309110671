/** The limits of the public interface. A call that exceeds one fails with a typed error; no value is clamped. */
export const limits = {
  keyBytesMax: 1_024,
  /** The maximum size of a value in the replicated state. Larger values are stored as blobs. */
  valueBytesMax: 1_048_576,
  /** 16 TiB. */
  blobBytesMax: 2 ** 44,
  /** Content of large values that one call returns. Streams have no such limit. */
  largeValuesBytesMax: 256 * 1_048_576,
  /** Longer than a key, because a bound may be a key with a character appended. */
  rangeBoundBytesMax: 2 * 1_024,
  /** Pairs or keys in one multi command. */
  batchItemsMax: 1_000,
  /** All keys and values of one command together. A command must fit into one log entry and one frame. */
  commandBytesMax: 8 * 1_048_576,
  /** Compares and operations of one transaction, both branches together. */
  transactionItemsMax: 1_000,
  /** Transactions inside each other, the outermost included. */
  transactionDepthMax: 5,
  /** Keys that the `newestModRevision` compares of one command may read together. */
  comparedKeysMax: 100_000,
  /**
   * Keys that one command may delete by range or by lease. Bounded because a log entry is applied in one transaction.
   */
  changedKeysMax: 10_000,
  /** Entries that one write may return, and the bytes of their keys and values together. */
  resultEntriesMax: 10_000,
  resultBytesMax: 4 * 1_048_576,
  leaseIdMax: Number.MAX_SAFE_INTEGER,
  leaseTtlMsMin: 100,
  /** Ten years. */
  leaseTtlMsMax: 10 * 366 * 86_400_000,
  leasesMax: 100_000,
  scanLimitDefault: 1_000,
  scanLimitMax: 10_000,
  scanPageBytesMax: 4 * 1_048_576,
  watchProgressMsMin: 100,
  watchProgressMsMax: 3_600_000,
  /** Prefixes of one log subscription. A client ticket may hold as many. */
  logKeyPrefixesMax: 16,
  sqlTextBytesMax: 64 * 1_024,
  sqlParametersMax: 100,
  /** All parameters of one query together. */
  sqlParameterBytesMax: 1_048_576,
  sqlRowsMax: 10_000,
  sqlResultBytesMax: 4 * 1_048_576,
  /**
   * Bounds the memory that a reader allocates for the cells of one result, column names included. A NULL or a safe
   * integer counts 1, text and bytes count 4, any other number counts 5.
   */
  sqlResultWeightMax: 128_000,
  sqlDeadlineMsDefault: 5_000,
  sqlDeadlineMsMax: 30_000,
  peersMax: 64,
  nodeAddressesMax: 16,
  addressBytesMax: 512,
  peerIdBytesMax: 128,
  nodeIdMax: Number.MAX_SAFE_INTEGER,
  /** A learner may become a voter when it is at most this far behind the leader's last log index. */
  promotionLagEntriesMax: 100,
} as const;
