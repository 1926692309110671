/**
 * The log store over append-only files, called segments. Nodes use it by default.
 * @packageDocumentation
 */
export { compactSegmentLog } from "./compact-segment-log.ts";
export { examineSegmentLog } from "./examine-segment-log.ts";
export { openSegmentLogStore } from "./open-segment-log-store.ts";

export type { CompactSegmentLogOptions, CompactSegmentLogOutcome } from "./compact-segment-log.ts";
export type { SegmentLogStoreOptions } from "./open-segment-log-store.ts";
export type { ExamineLogOptions, LogExamination } from "../store/log-examination.ts";
export type { LogStoreIdentity, OpenLogStoreOutcome } from "../store/open-log-store.ts";
