/**
 * The log store over LMDB. Data directories of format version 1 have their log in this form.
 * @packageDocumentation
 */
export { examineLmdbLog } from "./audit/examine-lmdb-log.ts";
export { compactLmdbLog, openLmdbLogStore } from "./open-lmdb-log-store.ts";

export type { ExamineLmdbLogOptions } from "./audit/examine-lmdb-log.ts";
export type { LogExamination } from "../store/log-examination.ts";
export type { CompactLmdbLogOptions, CompactLmdbLogOutcome, LmdbLogStoreOptions } from "./open-lmdb-log-store.ts";
export type { LogStoreIdentity, OpenLogStoreOutcome } from "../store/open-log-store.ts";
