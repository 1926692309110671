/**
 * Opens, compacts and examines the Raft log of a data directory, in segment files or in LMDB. LMDB's native code is
 * loaded only if the log uses it.
 */
import { readdir } from "node:fs/promises";
import type { LogStore, StorageOutcome } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { ifPresent, nativeCodeError } from "@aspenjs/runtime/internal/fs";
import { limits } from "@aspenjs/log-store";
import {
  compactSegmentLog,
  examineSegmentLog,
  openSegmentLogStore,
  type ExamineLogOptions,
  type LogExamination,
} from "@aspenjs/log-store/segments";
import { hasSegmentLog } from "@aspenjs/log-store/internal/segments";
import { faultError } from "../../fault-error.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";

/** The segment size is chosen so that the log has about this many files when it reaches `compactionBytes`. */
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
  /**
   * The log size that triggers a compaction. It also sets the segment size, because space is freed only in whole files.
   */
  readonly compactionBytes?: number;
}

/** Opens the log in the given store. @throws AspenError */
export async function openNodeLog(options: OpenNodeLogOptions): Promise<LogStore> {
  const { logStore, compactionBytes = Infinity, ...given } = options;
  const others = { ...given, isCallerTrusted: true };
  const fileBytes = Math.max(FILE_BYTES_MIN, Math.floor(compactionBytes / FILES_PER_COMPACTION));
  const segmentBytes = Math.min(limits.segmentBytes, fileBytes);
  const outcome = await (logStore === "lmdb" ? openLmdbLog(others) : openSegmentLogStore({ ...others, segmentBytes }));
  if (outcome.kind === "fault") throw faultError(outcome.fault);
  return outcome.store;
}

/** Whether a log has neither a term nor entries, as at the first start of a node. */
export function isEmptyLog({ state }: LogStore): boolean {
  return state.hardState.term === 0 && state.last.index === 0;
}

function importLmdb() {
  return import("@aspenjs/log-store/lmdb").catch((error: unknown) => {
    throw nativeCodeError("lmdb", error);
  });
}

async function openLmdbLog(options: Omit<NodeLogOptions, "logStore">) {
  if (await hasSegmentLog(options.directory)) {
    throw new AspenError("corrupt", `${options.directory}: ${OTHER_STORE}; put the current one back`);
  }
  const { openLmdbLogStore } = await importLmdb();
  return openLmdbLogStore(options);
}

export interface CompactNodeLogOptions extends NodeLogOptions {
  readonly prepare: (store: LogStore) => Promise<StorageOutcome>;
  readonly onProgress: (entriesDone: number, entriesTotal: number) => void;
}

/** Compacts the log of a stopped node, and returns its size before and after. @throws AspenError */
export async function compactNodeLog({ logStore, onProgress, ...options }: CompactNodeLogOptions) {
  const outcome = await (logStore === "lmdb"
    ? (await importLmdb()).compactLmdbLog({ ...options, onProgress })
    : compactSegmentLog(options));
  if (outcome.kind === "fault") throw faultError(outcome.fault);
  const { bytesBefore, bytesAfter } = outcome;
  return { bytesBefore, bytesAfter };
}

/**
 * Checks the log without changing it.
 * @param logStore `undefined` if the store is not recorded, so that the files decide
 */
export async function examineNodeLog(
  logStore: LogStoreKind | undefined,
  options: ExamineLogOptions,
): Promise<LogExamination> {
  // An error in listing the folder is ignored here, because the examination below reports it.
  const hasSegments = await hasSegmentLog(options.directory).catch(() => false);
  if (logStore === "lmdb" && hasSegments) return { kind: "damaged", problem: OTHER_STORE };
  if (hasSegments || logStore === "segments") return examineSegmentLog(options);
  return (await importLmdb()).examineLmdbLog(options);
}

/** About how much disk space a copy of the entries takes. */
export function logCopyBytes(store: LogStore): number {
  const { purged, last } = store.state;
  const entryBytes = last.index === purged.index ? 0 : (store.byteLength?.(purged.index + 1, last.index + 1) ?? 0);
  return entryBytes + (last.index - purged.index) * ROW_OVERHEAD_BYTES;
}

/**
 * Returns the names of the log's data files, including a placeholder under LMDB's file name. Lock files are left out.
 */
export async function logFileNames(directory: string): Promise<readonly string[]> {
  return ((await ifPresent(readdir(directory))) ?? []).filter((name) => /\.(mdb|segment)$/.test(name));
}
