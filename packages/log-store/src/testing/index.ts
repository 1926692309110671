/**
 * Acceptance suite for implementations of `LogStore`, and a crash suite for durable ones. Both work with any test framework.
 * @packageDocumentation
 */
export { formatMessage } from "./crash/crash-protocol.ts";
export { runLogStoreCrashes } from "./crash/crash-run.ts";
export { runCrashWriter } from "./crash/crash-writer.ts";
export { logStoreCases } from "./cases/log-store-cases.ts";

export type { WriterMessage } from "./crash/crash-protocol.ts";
export type { CrashReport, CrashRunOptions } from "./crash/crash-run.ts";
export type { CrashWriterOptions } from "./crash/crash-writer.ts";
export type { LogStoreSubject } from "./cases/log-store-subject.ts";
