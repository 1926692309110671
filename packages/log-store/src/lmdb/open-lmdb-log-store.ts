import { realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import type { LogStore, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { A_FUNCTION, anExactObject, anInteger, optional } from "@aspenjs/runtime/internal";
import { isPresent, makeDirectory } from "@aspenjs/runtime/internal/fs";
import { lockDirectory } from "@aspenjs/runtime/internal/locks";
import { limits } from "../limits.ts";
import { loadChainHasher, type ChainHasher } from "../rows/chain-hasher.ts";
import type { ChainedLogStore } from "../store/chained-log-store.ts";
import { openRowDisk, type LogStoreIdentity, type OpenLogStoreOutcome } from "../store/open-log-store.ts";
import { CONTEXT_NAMES, DIRECTORY_FIELDS } from "../store/log-options.ts";
import { corruptFault } from "../store/storage-faults.ts";
import { claimDatabase, claimedFault, fileIds } from "./database-claim.ts";
import { createDatabaseFile, removeStagedFiles } from "./database-creation.ts";
import { rewriteDatabase, settleName, type RewritingOptions } from "./database-rewriting.ts";
import { DATABASE_FILE } from "./database-file.ts";
import { LmdbDisk } from "./lmdb-disk.ts";
import { flushMetaPage, MAP_BYTES_DEFAULT, openRowDatabase, type RowDatabase } from "./lmdb-environment.ts";
import { lmdbFault } from "./lmdb-fault.ts";
import { probeDatabase } from "./audit/probe-process.ts";

/** Where an LMDB log is kept, and which node it belongs to. */
export interface LmdbLogStoreOptions extends LogStoreIdentity {
  /**
   * The directory for the log file and LMDB's lock file. It is created if missing, must be on a local disk, and holds
   * one store.
   */
  readonly directory: string;
  readonly logger?: Logger;
  /** Address space reserved for the file, 16 GiB by default. A larger log gets more. */
  readonly mapBytes?: number;
}

const LMDB_FIELDS = { ...DIRECTORY_FIELDS, mapBytes: optional(anInteger()) };
const checkOptions = anExactObject(LMDB_FIELDS, CONTEXT_NAMES);
const checkCompactOptions = anExactObject(
  {
    ...LMDB_FIELDS,
    prepare: optional(A_FUNCTION),
    onProgress: optional(A_FUNCTION),
  },
  CONTEXT_NAMES,
);

/** About what one row takes in the file besides its encoded entry: its hash, its key and LMDB's own fields. */
const ROW_OVERHEAD_BYTES = 64;

/** How long to wait for the directory's lock, which a process that is just ending may still hold. */
const LOCK_TIMEOUT_MS = 1_900;

/**
 * Opens the log of one node, or creates it. It first reads and verifies the whole log. A log that is damaged, belongs to another
 * store, or is open in another process is a fault, and stays unchanged. A file that is mostly free is rewritten.
 */
export async function openLmdbLogStore(options: LmdbLogStoreOptions): Promise<OpenLogStoreOutcome> {
  checkOptions(options, "options");
  const opened = await openFile(options);
  if (opened.kind === "fault") return opened;
  const { store, disk, rewriting } = opened;
  const before = await fileLength(rewriting);
  const used = usedBytes(store);
  if (before - used < Math.max(limits.freeBytesMin, used)) return { kind: "opened", store };
  const { logger = SILENT_LOGGER } = options;
  const fault = await rewriteDatabase(disk, rewriting);
  if (fault === undefined) {
    logger.log("info", "free space in the log file was given back", { before, after: await fileLength(rewriting) });
  } else {
    logger.log("warn", "the free space in the log file cannot be given back", { reason: fault.message });
  }
  // Close and reopen the log, because the rewrite may have replaced the file that is open.
  await store.close();
  const unsettled = await settleName(rewriting.directory);
  if (unsettled !== undefined) return { kind: "fault", fault: unsettled };
  const again = await openFile({ ...options, mustExist: true });
  return again.kind === "fault" ? again : { kind: "opened", store: again.store };
}

/** Which closed LMDB log to rewrite, and what to purge from it first. */
export interface CompactLmdbLogOptions extends LmdbLogStoreOptions {
  /** Called with the open log before its file is rewritten. It may purge the log, and must not close it. */
  readonly prepare?: (store: LogStore) => Promise<StorageOutcome>;
  readonly onProgress?: (entriesDone: number, entriesTotal: number) => void;
}

/** The size of the file before and after it was rewritten, or the fault that prevented it. */
export type CompactLmdbLogOutcome =
  | { readonly kind: "compacted"; readonly bytesBefore: number; readonly bytesAfter: number }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** Rewrites the file of a log that no store has open, without its free space. A kill at any instant loses nothing. */
export async function compactLmdbLog(options: CompactLmdbLogOptions): Promise<CompactLmdbLogOutcome> {
  checkCompactOptions(options, "options");
  const opened = await openFile({ ...options, mustExist: true });
  if (opened.kind === "fault") return opened;
  const { store, disk, rewriting } = opened;
  try {
    const bytesBefore = await fileLength(rewriting);
    const prepared = (await options.prepare?.(store)) ?? STORAGE_DONE;
    if (prepared.kind === "fault") return prepared;
    const { onProgress } = options;
    const fault =
      (await rewriteDatabase(disk, { ...rewriting, ...(onProgress === undefined ? {} : { onProgress }) })) ??
      (await settleName(rewriting.directory));
    if (fault !== undefined) return { kind: "fault", fault };
    return { kind: "compacted", bytesBefore, bytesAfter: await fileLength(rewriting) };
  } finally {
    await store.close();
  }
}

interface OpenedFile {
  readonly kind: "opened";
  readonly store: ChainedLogStore;
  readonly disk: LmdbDisk;
  readonly rewriting: RewritingOptions;
}

/** Returns the size of the log file, or 0 if the system does not report it. */
async function fileLength({ directory }: RewritingOptions): Promise<number> {
  const found = await stat(join(directory, DATABASE_FILE)).catch(() => undefined);
  return found?.size ?? 0;
}

function usedBytes(store: ChainedLogStore): number {
  const { purged, last } = store.state;
  return store.byteLength(purged.index + 1, last.index + 1) + (last.index - purged.index) * ROW_OVERHEAD_BYTES;
}

async function openFile(options: LmdbLogStoreOptions): Promise<OpenedFile | { kind: "fault"; fault: StorageFault }> {
  const hasher = await loadChainHasher();
  let directory: string;
  let isNew: boolean;
  let release: (() => Promise<void>) | undefined;
  try {
    isNew = !(await isPresent(join(options.directory, DATABASE_FILE)));
    if (isNew && options.mustExist === true) return { kind: "fault", fault: missingFault(options) };
    await makeDirectory(options.directory);
    directory = await realpath(options.directory);
    // Lock the directory before LMDB opens the file. LMDB's own locks are not enough: it resets its reader table if the
    // current owner is this same process, or has lost its POSIX locks.
    release = await lockDirectory(directory, "aspen-log", LOCK_TIMEOUT_MS);
    // Check again, because the process that held the lock until now may have created the file.
    isNew &&= !(await isPresent(join(directory, DATABASE_FILE)));
  } catch (error) {
    await release?.();
    return { kind: "fault", fault: lmdbFault(`cannot use ${options.directory}`, error) };
  }
  if (release === undefined) return { kind: "fault", fault: claimedFault(directory, []) };
  const mapBytes = options.mapBytes ?? MAP_BYTES_DEFAULT;
  const database = await openDatabase({ ...options, hasher, directory, mapBytes, isNew });
  if ("fault" in database) {
    await release();
    return database;
  }
  const file = join(directory, DATABASE_FILE);
  const disk = new LmdbDisk({ database, file, hasher, logger: options.logger ?? SILENT_LOGGER, onClosed: release });
  const outcome = await openRowDisk(hasher, disk, options);
  if (outcome.kind === "opened") return { ...outcome, disk, rewriting: { directory, mapBytes, hasher } };
  await disk.close();
  return outcome;
}

type DatabaseOutcome = RowDatabase | { readonly kind: "fault"; readonly fault: StorageFault };

interface DatabaseOptions extends LogStoreIdentity {
  readonly directory: string;
  readonly mapBytes: number;
  readonly hasher: ChainHasher;
  readonly isNew: boolean;
}

async function openDatabase(options: DatabaseOptions): Promise<DatabaseOutcome> {
  const { directory, mapBytes, isNew } = options;
  const file = join(directory, DATABASE_FILE);
  let database: RowDatabase | undefined;
  let fault: StorageFault | undefined;
  try {
    fault = isNew ? await createDatabaseFile(options) : await probeDatabase(file);
    if (fault !== undefined) return { kind: "fault", fault };
    const ids = await fileIds(file);
    database = openRowDatabase(file, mapBytes);
    fault = await claimDatabase(database, directory);
    if (fault === undefined && (await fileIds(file)) !== ids) fault = replacedFault(directory);
    if (fault === undefined) {
      // Sync first, because a process that was killed may have left its last commit in the cache of the drive.
      await flushMetaPage(database);
      await removeStagedFiles(directory);
      return database;
    }
  } catch (error) {
    fault = lmdbFault(`cannot open ${file}`, error);
  }
  await database?.close();
  return { kind: "fault", fault };
}

/** The fault for a log whose previous owner has replaced the file while this process was opening it. */
function replacedFault(directory: string): StorageFault {
  return { code: "in_use", message: `another process has just replaced the log in ${directory}; try again` };
}

function missingFault(options: LmdbLogStoreOptions): StorageFault {
  return corruptFault(`the log of "${options.storeId}" must exist, but there is none in ${options.directory}`);
}
