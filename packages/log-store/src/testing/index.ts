/**
 * Acceptance suite for implementations of `LogStore`, and a crash suite for durable ones. Both work with any test framework.
 * @packageDocumentation
 */
export { formatMessage } from "./crash/crash-protocol.ts";
export { countUnacknowledged, runLogStoreCrashes } from "./crash/crash-run.ts";
export { runCrashWriter } from "./crash/crash-writer.ts";
export { logStoreCases } from "./cases/log-store-cases.ts";
export { nextOperation, perform, readWholeLog } from "./log-workload.ts";
export { ModelLog } from "./model-log.ts";

export type { WriterMessage } from "./crash/crash-protocol.ts";
export type { CrashExpectation, CrashReport, CrashRunOptions } from "./crash/crash-run.ts";
export type { CrashWriterOptions } from "./crash/crash-writer.ts";
export type { LogOperation } from "./model-log.ts";
export type { LogStoreSubject } from "./cases/log-store-subject.ts";
