/** The stores in which a node can keep its Raft log: segment files, to which it only appends, or LMDB. */
export const LOG_STORE_KINDS = ["segments", "lmdb"] as const;

/** One of `LOG_STORE_KINDS`. */
export type LogStoreKind = (typeof LOG_STORE_KINDS)[number];
