/**
 * Returns the unused space in a stopped node's files to the file system. The log and the state are copied without that
 * space, and each copy replaces its original only when it is complete. So killing the process at any moment loses
 * nothing.
 */
import { join } from "node:path";
import { LOG_ID_ZERO, type LogId, type LogStore } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { readAtMost } from "@aspenjs/runtime/internal/fs";
import { stateFileNames } from "@aspenjs/state-machine/internal/sqlite";
import { compactSqliteState } from "@aspenjs/state-machine/sqlite";
import { LOG_RETENTION_DEFAULTS, type LogRetention } from "../../limits.ts";
import { dataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { logStoreOf } from "../directory/identity-record.ts";
import { assertLogStore } from "../upgrade/directory-upgrade.ts";
import { assertRoom, bytesOfFiles } from "../directory/disk-room.ts";
import { compactNodeLog, logCopyBytes } from "../directory/node-log.ts";
import { StoppedDirectory } from "../directory/stopped-directory.ts";
import { faultError } from "../../fault-error.ts";
import { readForeignParts } from "../directory/foreign-parts.ts";

/** Which stopped node to compact. */
export interface CompactDataDirectoryOptions {
  readonly directory: string;
  /** Decides which entries stay in the log, as on a running node. */
  readonly config?: Partial<LogRetention>;
  /** The expected log store. A directory with a different log store is rejected. */
  readonly logStore?: LogStoreKind | undefined;
  readonly logger?: Logger;
  /** Aborts the compaction before its next step. The call then throws the signal's reason. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: CompactionProgress) => void;
}

/** Which part of a data directory is being compacted. */
export type CompactionProgress =
  | { readonly step: "state" }
  | { readonly step: "log"; readonly entriesDone: number; readonly entriesTotal: number };

/** The size of the log or the state before and after a compaction. */
export interface CompactedPart {
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** Present if the part is in a backend of your own. It was left as it is, and both sizes are 0. */
  readonly isForeign?: true;
}

const FOREIGN_PART: CompactedPart = { bytesBefore: 0, bytesAfter: 0, isForeign: true };

/** How much space a compaction has freed in the state and in the log. */
export interface DirectoryCompaction {
  readonly state: CompactedPart;
  readonly log: CompactedPart;
}

/**
 * Compacts the state and the log of a stopped node. That needs free space for a copy of the stored data. The files keep
 * their owners and modes.
 * @throws AspenError `not_found`: no node has used the directory; `conflict`: one uses it now; `resource_exhausted`:
 * the copy would not fit; `disk_full`, `corrupt`, `forbidden`, `unsupported`
 */
export async function compactDataDirectory(options: CompactDataDirectoryOptions): Promise<DirectoryCompaction> {
  // The log store is checked before the directory is opened, because opening migrates it, and a refusal must change
  // nothing.
  await assertLogStore(options.directory, options.logStore);
  const stopped = await StoppedDirectory.ofNode(options.directory, options.logger ?? SILENT_LOGGER);
  const compaction = await compact(stopped, options).catch((error: unknown) => stopped.closeAfter(error));
  await stopped.close();
  return compaction;
}

async function compact(stopped: StoppedDirectory, options: CompactDataDirectoryOptions): Promise<DirectoryCompaction> {
  const { directory, signal, logger = SILENT_LOGGER, onProgress = () => {} } = options;
  const paths = dataPaths(directory);
  const foreign = await readForeignParts(paths);
  if (!foreign.includes("state")) {
    await assertRoom(directory, "the compaction of the state", await usedStateBytes(paths.state));
  }
  const record = await stopped.readIdentity();
  const { storeId, isLogExpected } = record;
  const logStore = logStoreOf(record);
  signal?.throwIfAborted();
  logger.log("info", "compacting the directory", { logStore });
  onProgress({ step: "state" });
  const compacted = foreign.includes("state") ? undefined : await compactSqliteState(paths.state);
  if (compacted?.kind === "fault") throw faultError(compacted.fault);
  const state = compacted ?? FOREIGN_PART;
  // It is unknown which entries a foreign state still needs, so the log keeps them all.
  const applied = compacted?.lastApplied ?? LOG_ID_ZERO;
  await stopped.restoreOwners();
  if (foreign.includes("log")) return { state, log: FOREIGN_PART };
  if (!isLogExpected) return { state, log: { bytesBefore: 0, bytesAfter: 0 } };
  signal?.throwIfAborted();
  const log = await compactNodeLog({
    directory: paths.log,
    logStore,
    storeId,
    logger,
    prepare: async (store) => {
      const through = purgeableEntry(store, applied, { ...LOG_RETENTION_DEFAULTS, ...options.config });
      const outcome = through === undefined ? STORAGE_DONE : await store.purge(through);
      // Only LMDB needs room for a copy. A log in segments is compacted by deleting files.
      if (logStore === "lmdb") await assertRoom(directory, "the compaction of the log", logCopyBytes(store));
      return outcome;
    },
    onProgress: (entriesDone, entriesTotal) => onProgress({ step: "log", entriesDone, entriesTotal }),
  });
  return { state, log };
}

/** Estimates the size of the compacted state: its files, less the free pages that the SQLite header counts. */
async function usedStateBytes(folder: string): Promise<number> {
  const names = stateFileNames(folder);
  if (names[0] === undefined) return 0;
  const header = Buffer.concat([await readAtMost(join(folder, names[0]), 40)], 40);
  const pageBytes = header.readUInt16BE(16) === 1 ? 65_536 : header.readUInt16BE(16);
  return Math.max(0, (await bytesOfFiles(folder, names)) - header.readUInt32BE(36) * pageBytes);
}

/**
 * Returns the last entry that a running node would purge from its log if its state were durable up to `applied`.
 * Returns `undefined` if there is nothing to purge, or the log does not hold `applied`, which is left for the next
 * start to judge.
 */
function purgeableEntry(store: LogStore, applied: LogId, config: LogRetention): LogId | undefined {
  const { purged, last } = store.state;
  const runs = store.termRuns();
  const termAt = (index: number) => runs.findLast(({ firstIndex }) => firstIndex <= index)?.term;
  if (applied.index <= purged.index || applied.index > last.index || termAt(applied.index) !== applied.term) {
    return undefined;
  }
  const { retainedEntriesMin, compactionBytes, retainedBytesMax = compactionBytes } = config;
  const bytesBehind = (index: number) => store.byteLength?.(index + 1, applied.index + 1) ?? 0;
  let index = Math.max(purged.index, applied.index - retainedEntriesMin);
  while (index < applied.index && bytesBehind(index) > retainedBytesMax) index += 1;
  const term = termAt(index);
  return index === purged.index || term === undefined ? undefined : { term, index };
}
