/**
 * The parts that every backend of the log store shares: the encoding of entries and header, the hash chain over them, and
 * `openLogStore`. The backends are `./segments`, `./lmdb` and `./memory`.
 * @packageDocumentation
 */
export { ChainHasher, loadChainHasher } from "./rows/chain-hasher.ts";
export { ChainedLogStore } from "./store/chained-log-store.ts";
export { limits } from "./limits.ts";
export { encodeHeader, openLogStore } from "./store/checked-parts.ts";

export type { IndexRange, LogChange } from "./rows/log-change.ts";
export type { LogHeader } from "./rows/log-header.ts";
export type { LogStoreIdentity, OpenLogStoreOutcome } from "./store/open-log-store.ts";
export type { RowDisk, RowRead } from "./rows/row-disk.ts";
export type { StoredRow } from "./rows/stored-row.ts";
