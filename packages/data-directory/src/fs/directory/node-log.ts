/** The log of a data directory, in segment files or in LMDB. The native code of LMDB is loaded only for a log in it. */
import { readdir } from "node:fs/promises";
import { AspenError, type Logger, type LogStore, type StorageOutcome } from "@aspenjs/api";
import { ifPresent } from "@aspenjs/runtime/internal/fs";
import { limits } from "@aspenjs/log-store";
import {
  compactSegmentLog,
  examineSegmentLog,
  hasSegmentLog,
  openSegmentLogStore,
  type ExamineLogOptions,
  type LogExamination,
} from "@aspenjs/log-store/segments";
import { faultError } from "../../fault-error.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";

/** A log that is compacted after this many bytes has about this many files. */
const FILES_PER_COMPACTION = 4;
const FILE_BYTES_MIN = 1_048_576;
const ROW_OVERHEAD_BYTES = 64;
const OTHER_STORE =
  "identity.json names a log in LMDB, but this one is in segment files: one of the two is an old copy";

export interface NodeLogOptions {
  /** The directory of the log. */
  readonly directory: string;
  readonly logStore: LogStoreKind;
  readonly storeId: string;
  readonly mustExist?: boolean;
  readonly logger?: Logger;
}

export interface OpenNodeLogOptions extends NodeLogOptions {
  /** After which the log is compacted. Purged entries leave the disk file by file, so smaller logs have smaller files. */
  readonly compactionBytes?: number;
}

/** @throws AspenError */
export async function openNodeLog(options: OpenNodeLogOptions): Promise<LogStore> {
  const { logStore, compactionBytes = Infinity, ...others } = options;
  const fileBytes = Math.max(FILE_BYTES_MIN, Math.floor(compactionBytes / FILES_PER_COMPACTION));
  const segmentBytes = Math.min(limits.segmentBytes, fileBytes);
  const outcome = await (logStore === "lmdb" ? openLmdbLog(others) : openSegmentLogStore({ ...others, segmentBytes }));
  if (outcome.kind === "fault") throw faultError(outcome.fault);
  return outcome.store;
}

async function openLmdbLog(options: Omit<NodeLogOptions, "logStore">) {
  if (await hasSegmentLog(options.directory)) {
    throw new AspenError("corrupt", `${options.directory}: ${OTHER_STORE}; put the current one back`);
  }
  const { openLmdbLogStore } = await import("@aspenjs/log-store/lmdb");
  return openLmdbLogStore(options);
}

export interface CompactNodeLogOptions extends NodeLogOptions {
  readonly prepare: (store: LogStore) => Promise<StorageOutcome>;
  readonly onProgress: (entriesDone: number, entriesTotal: number) => void;
}

/** @throws AspenError */
export async function compactNodeLog({ logStore, ...options }: CompactNodeLogOptions) {
  const outcome = await (logStore === "lmdb"
    ? (await import("@aspenjs/log-store/lmdb")).compactLmdbLog(options)
    : compactSegmentLog(options));
  if (outcome.kind === "fault") throw faultError(outcome.fault);
  const { bytesBefore, bytesAfter } = outcome;
  return { bytesBefore, bytesAfter };
}

/** @param logStore `undefined` if it is not recorded: the files then decide */
export async function examineNodeLog(
  logStore: LogStoreKind | undefined,
  options: ExamineLogOptions,
): Promise<LogExamination> {
  // What cannot be listed is for the examination to report.
  const hasSegments = await hasSegmentLog(options.directory).catch(() => false);
  if (logStore === "lmdb" && hasSegments) return { kind: "damaged", problem: OTHER_STORE };
  if (hasSegments || logStore === "segments") return examineSegmentLog(options);
  return (await import("@aspenjs/log-store/lmdb")).examineLmdbLog(options);
}

/** About how much disk space a copy of the entries takes. */
export function logCopyBytes(store: LogStore): number {
  const { purged, last } = store.state;
  const entryBytes = last.index === purged.index ? 0 : (store.byteLength?.(purged.index + 1, last.index + 1) ?? 0);
  return entryBytes + (last.index - purged.index) * ROW_OVERHEAD_BYTES;
}

/** The names of the files that hold the log or stand in its place, without those that only serve as locks. */
export async function logFileNames(directory: string): Promise<readonly string[]> {
  return ((await ifPresent(readdir(directory))) ?? []).filter((name) => /\.(mdb|segment)$/.test(name));
}
