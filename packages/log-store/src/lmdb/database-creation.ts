/**
 * A new log file gets its name when it is complete and durable. A power cut at any instant leaves a log or none, and never a
 * damaged one that an operator would have to examine.
 */
import { readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { StorageFault } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import {
  giveName,
  isMissingFile,
  PRIVATE_FILE_MODE,
  rm,
  syncDirectory,
  syncFile,
  writeFile,
} from "@aspenjs/runtime/internal/fs";
import type { ChainHasher } from "../rows/chain-hasher.ts";
import { openRowDisk, type LogStoreIdentity } from "../store/open-log-store.ts";
import { DATABASE_FILE } from "./database-file.ts";
import { LmdbDisk } from "./lmdb-disk.ts";
import { LOCK_SUFFIX, openRowDatabase } from "./lmdb-environment.ts";

const STAGED_PREFIX = `${DATABASE_FILE}.new-`;
/** The size of the lock file that is written in advance: at least what LMDB needs, rounded up to whole pages. */
const LOCK_BYTES = 12_288;
/**
 * The free space that creating a log requires. It is more than LMDB writes for a new file and its first transaction.
 */
const FIRST_BYTES = 65_536;

interface NewDatabase extends LogStoreIdentity {
  readonly directory: string;
  readonly mapBytes: number;
  readonly hasher: ChainHasher;
}

/**
 * Creates the log file in a directory that has none. If two processes do it at once, one names its file, and both open
 * that one afterwards.
 * @throws Error with LMDB's or the system's code
 */
export async function createDatabaseFile(options: NewDatabase): Promise<StorageFault | undefined> {
  const staged = stagedPath(options.directory);
  const file = join(options.directory, DATABASE_FILE);
  try {
    await requireRoom(staged);
    const fault = await fillDatabase(staged, options);
    if (fault !== undefined) return fault;
    await syncFile(staged);
    await giveName(staged + LOCK_SUFFIX, file + LOCK_SUFFIX);
    await giveName(staged, file);
    // The file survives a power cut only when the directories that lead to it do.
    await syncDirectory(options.directory);
    await syncDirectory(dirname(options.directory));
    return undefined;
  } catch (error) {
    // Another process has created the log first, and has removed this process's temporary files.
    if (isMissingFile(error) && (await exists(file))) return undefined;
    throw error;
  } finally {
    await removeStaged(staged);
  }
}

export function stagedPath(directory: string): string {
  return join(directory, `${STAGED_PREFIX}${process.pid}`);
}

export async function removeStaged(staged: string): Promise<void> {
  await rm(staged, { force: true });
  await rm(staged + LOCK_SUFFIX, { force: true });
}

/**
 * On a full disk LMDB ends the process while it creates a file, instead of returning an error: it writes in memory to a lock
 * file that has no blocks yet ("Bus error"), and crashes when it cannot write the first pages. So the lock file gets its blocks
 * here, and LMDB uses it as it is; and the disk must have room for the first pages.
 * @throws Error with the system's code, such as `ENOSPC`
 */
export async function requireRoom(file: string): Promise<void> {
  await writeFile(file + LOCK_SUFFIX, new Uint8Array(LOCK_BYTES), { mode: PRIVATE_FILE_MODE });
  await writeFile(file, new Uint8Array(FIRST_BYTES), { mode: PRIVATE_FILE_MODE });
  await rm(file);
}

/** Removes files of interrupted creations. Only the process that has claimed the log may call it. */
export async function removeStagedFiles(directory: string): Promise<void> {
  const names = await readdir(directory);
  const staged = names.filter((name) => name.startsWith(STAGED_PREFIX));
  await Promise.all(staged.map((name) => rm(join(directory, name), { force: true })));
}

async function fillDatabase(file: string, options: NewDatabase): Promise<StorageFault | undefined> {
  const { hasher, mapBytes } = options;
  const database = openRowDatabase(file, mapBytes);
  const disk = new LmdbDisk({ database, file, hasher, logger: SILENT_LOGGER, onClosed: () => {} });
  const outcome = await openRowDisk(hasher, disk, options);
  await (outcome.kind === "fault" ? disk : outcome.store).close();
  return outcome.kind === "fault" ? outcome.fault : undefined;
}

async function exists(file: string): Promise<boolean> {
  return (await readdir(dirname(file))).includes(basename(file));
}
