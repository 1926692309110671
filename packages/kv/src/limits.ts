import { nodeLimits } from "@aspenjs/ports/internal";

/** The limits of the public interface. A call that exceeds one fails with a typed error; no value is clamped. */
export const limits = {
  /** A key in UTF-8, with the prefix of its namespace (`key_too_large`). */
  keyBytesMax: 1_024,
  /** The maximum size of a value in the replicated state. Larger values are stored as blobs. */
  valueBytesMax: 1_048_576,
  /** The size of a blob. The setting `value-bytes-max` of a node is lower by default (`value_too_large`). */
  blobBytesMax: 2 ** 44,
  /** Content of large values that one call returns (`value_too_large`). Streams have no such limit. */
  largeValuesBytesMax: 256 * 1_048_576,
  /** A bound of a range, which may be a key with a character appended (`invalid_request`). */
  rangeBoundBytesMax: 2 * 1_024,
  /** Keys of one `setMulti`, `deleteMulti` or `getMulti` (`batch_too_large`). */
  batchItemsMax: 1_000,
  /** All keys and values of one command, which must fit into one log entry and one frame (`batch_too_large`). */
  commandBytesMax: nodeLimits.commandBytesMax,
  /** Compares and operations of one transaction, both branches together (`batch_too_large`). */
  transactionItemsMax: 1_000,
  /** Transactions inside each other, the outermost included. */
  transactionDepthMax: 5,
  /** Keys that the `newestModRevision` compares of one command may read together. */
  comparedKeysMax: 100_000,
  /** Keys of one lease, and keys that one command deletes by range, since that is one atomic step (`batch_too_large`). */
  changedKeysMax: 10_000,
  /** Entries that one write returns (`batch_too_large`). */
  resultEntriesMax: 10_000,
  /** Keys and values that one write or `getMulti` returns (`batch_too_large`). */
  resultBytesMax: 4 * 1_048_576,
  leaseIdMax: Number.MAX_SAFE_INTEGER,
  /** The shortest time to live (`invalid_request`). */
  leaseTtlMsMin: 100,
  /** The longest time to live: ten years (`invalid_request`). */
  leaseTtlMsMax: 10 * 366 * 86_400_000,
  /** Granted leases of a cluster (`resource_exhausted`). Keys with `ttlMs` do not count. */
  leasesMax: 100_000,
  /** The number of entries in a page of a scan, or of leases in a page of a list, when the request has no `limit`. */
  scanLimitDefault: 1_000,
  /** The largest `limit` for a page of a scan or of a list of leases (`invalid_request`). */
  scanLimitMax: 10_000,
  /** Keys and values in a page of a scan. The page ends there, without an error. */
  scanPageBytesMax: 4 * 1_048_576,
  watchProgressMsMin: 100,
  watchProgressMsMax: 3_600_000,
  /** Prefixes of one log subscription. A client ticket may hold as many. */
  logKeyPrefixesMax: 16,
  /** The text of an SQL query. */
  sqlTextBytesMax: 64 * 1_024,
  /** Parameters of one query. */
  sqlParametersMax: 100,
  /** All parameters of one query together. */
  sqlParameterBytesMax: 1_048_576,
  /** Rows of the result of a query (`batch_too_large`). A result is never truncated. */
  sqlRowsMax: 10_000,
  /** The size of the result of a query (`batch_too_large`). */
  sqlResultBytesMax: 4 * 1_048_576,
  /**
   * Bounds the memory that a reader allocates for the cells of one result, column names included. A NULL or a safe
   * integer counts 1, text and bytes count 4, any other number counts 5.
   */
  sqlResultWeightMax: 128_000,
  /** The deadline of a query that has none of its own. */
  sqlDeadlineMsDefault: 5_000,
  /** The longest deadline of a query. */
  sqlDeadlineMsMax: 30_000,
  /** Members of a cluster (`resource_exhausted`). */
  peersMax: nodeLimits.peersMax,
  /** Addresses of one node. */
  nodeAddressesMax: nodeLimits.nodeAddressesMax,
  addressBytesMax: nodeLimits.addressBytesMax,
  peerIdBytesMax: nodeLimits.peerIdBytesMax,
  nodeIdMax: Number.MAX_SAFE_INTEGER,
  /** How far a learner may be behind the leader's log when it becomes a voter (`conflict`). */
  promotionLagEntriesMax: 100,
} as const;
