/**
 * Replaces files of a data directory atomically, for restores and recoveries, and migrates its version at open.
 *
 * The new files are written into a staging directory next to the old ones. One atomic replacement of `identity.json`
 * then commits them: it lists the files that still have to be put in place. If that is interrupted, the next start
 * repeats it. A migration is such a commit without files.
 *
 * Invariants
 * KD1  Before the commit only the staging directory has changed.
 * KD2  After the commit, an interrupted replacement is completed before any store is opened.
 * KD3  A directory of a later version than this release knows is refused, and not changed.
 */
import { mkdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import {
  copyFile,
  ifPresent,
  PRIVATE_DIRECTORY_MODE,
  renameOver,
  replaceFile,
  rm,
  syncDirectory,
  syncFile,
  systemErrorCode,
} from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";
import type { LogStoreKind } from "../../log-store-kind.ts";
import {
  DIRECTORY_VERSION,
  formatDirectoryRecord,
  isPathWithin,
  readDirectoryRecord,
  type DirectoryRecord,
  type PendingChanges,
} from "../directory/directory-record.ts";
import { FileOwners } from "../directory/file-owners.ts";
import { logStoreOf } from "../directory/identity-record.ts";
import { contradictsLog, migratedFields } from "../migrations/directory-versions.ts";

interface StagedChanges extends PendingChanges {
  /** The fields of the next `identity.json`. */
  readonly fields: DirectoryRecord["fields"];
}

/**
 * Checks that the directory uses the wanted log store. Call it before `upgradeDirectory`, so that a refused start
 * changes nothing.
 * @param setting how the error message names the user's option
 * @throws AspenError `invalid_request` if the directory has its log in another store
 */
export async function assertLogStore(
  directory: string,
  wanted: LogStoreKind | undefined,
  setting = "the setting log-store",
): Promise<void> {
  const record = wanted === undefined ? undefined : await readDirectoryRecord(directory);
  if (record === undefined || record.version > DIRECTORY_VERSION) return;
  const found = logStoreOf(migratedFields(record));
  if (found === wanted) return;
  const change =
    "make a backup and restore it into an empty directory, which loses the writes after the backup; " +
    "in a cluster, add a node with the new store before you remove this one";
  const problem = `${directory} has the log store ${found}, and ${setting} is ${wanted}`;
  throw new AspenError("invalid_request", `${problem}; remove the setting. To change the store, ${change}`);
}

/** Returns the log store of a data directory, or `undefined` if the directory is new. @throws AspenError `corrupt` */
export async function readLogStore(directory: string): Promise<LogStoreKind | undefined> {
  const record = await readDirectoryRecord(directory);
  return record && logStoreOf(migratedFields(record));
}

/**
 * Completes an interrupted commit, and migrates the directory to the current version. The caller must hold the
 * directory's lock. A directory without an identity is not changed.
 * @throws AspenError `unsupported`: a later release wrote the directory; `corrupt`, `disk_full`, `forbidden`
 */
export async function upgradeDirectory(directory: string, logger: Logger): Promise<void> {
  const record = await readDirectoryRecord(directory);
  if (record !== undefined) {
    const { version, pending } = record;
    if (version > DIRECTORY_VERSION) throw laterVersionError(directory, version, DIRECTORY_VERSION);
    if (pending !== undefined) {
      await putInPlace(directory, pending);
      await replaceIdentity(directory, { ...record, pending: undefined });
    }
    if (version < DIRECTORY_VERSION && !(await contradictsLog(directory, record))) {
      logger.log("info", "migrating the data directory", { from: version, to: DIRECTORY_VERSION });
      await migrate(directory, record);
    }
  }
  await removeLeftovers(dataPaths(directory).staging, logger);
}

async function migrate(directory: string, record: DirectoryRecord): Promise<void> {
  try {
    await makeStaging(directory);
    await replaceIdentity(directory, {
      version: DIRECTORY_VERSION,
      pending: undefined,
      fields: migratedFields(record),
    });
  } catch (cause) {
    if (!["ENOSPC", "EDQUOT"].includes(systemErrorCode(cause))) throw cause;
    const message = `${directory} cannot be migrated, because its disk is full; free disk space, and keep the directory`;
    throw new AspenError("disk_full", message, { cause });
  }
}

/**
 * Removes what an upgrade, a restore or a recovery has staged. Files that root has left only cause a warning, so that
 * the node still starts.
 */
async function removeLeftovers(staging: string, logger: Logger): Promise<void> {
  try {
    await rm(staging, { recursive: true, force: true });
  } catch (error) {
    if (systemErrorCode(error) !== "EACCES") throw error;
    logger.log("warn", "a command of another user was interrupted; delete the files that it has left", { staging });
  }
}

/** Removes the staging directory, unless a commit still needs its files. */
export async function discardStaged(directory: string, isIdentityLost = false): Promise<void> {
  const record = await readDirectoryRecord(directory).catch((error: unknown) => {
    if (isIdentityLost && AspenError.isCode(error, "corrupt")) return undefined;
    throw error;
  });
  if (record !== undefined && (record.pending !== undefined || record.version > DIRECTORY_VERSION)) return;
  await rm(dataPaths(directory).staging, { recursive: true, force: true });
}

/** Creates an empty staging directory, and returns its path. */
export async function makeStaging(directory: string): Promise<string> {
  const { staging } = dataPaths(directory);
  await rm(staging, { recursive: true, force: true });
  await mkdir(staging, { mode: PRIVATE_DIRECTORY_MODE });
  await (await FileOwners.note(directory)).giveNew(staging);
  return staging;
}

/** Replaces `identity.json` atomically. The new file and all other staged files get their owners first. */
async function replaceIdentity(directory: string, record: DirectoryRecord): Promise<void> {
  const { identity, staging } = dataPaths(directory);
  const staged = dataPaths(staging).identity;
  await replaceFile(staged, formatDirectoryRecord(record));
  await (await FileOwners.note(directory)).prepareStaged();
  await renameOver(staged, identity);
  await syncDirectory(directory);
}

function laterVersionError(directory: string, version: number, known: number): AspenError {
  const versions = `${directory} has format version ${version}; this release knows versions up to ${known}`;
  const damage = `If no later release has used it, "version" in its identity.json is damaged: set it to ${known}`;
  return new AspenError("unsupported", `${versions}. Run a release that is as new as the one that wrote it. ${damage}`);
}

/**
 * Syncs the staged files, and commits them by listing them in a new `identity.json`. Until then only the staging
 * directory has changed (KD1). `upgradeDirectory` moves the files afterwards.
 */
export async function commitStaged(directory: string, changes: StagedChanges): Promise<void> {
  const { staging } = dataPaths(directory);
  const { replaced, removed, fields } = changes;
  assertChanges(changes);
  for (const path of replaced) await syncStaged(join(staging, path));
  await syncFolders(staging, replaced);
  await syncDirectory(directory);
  await replaceIdentity(directory, { version: DIRECTORY_VERSION, pending: { replaced, removed }, fields });
}

/** Syncs a staged file or directory. The content of a staged directory was already synced when it was written. */
async function syncStaged(path: string): Promise<void> {
  await ((await stat(path)).isDirectory() ? syncDirectory(path) : syncFile(path));
}

/** Putting the files in place may happen twice, so no file may be both replaced and removed. */
function assertChanges({ replaced, removed }: PendingChanges): void {
  assert([...replaced, ...removed].every(isPathWithin), "a commit only changes files of the data directory");
  const isRemoved = (path: string): boolean => removed.some((gone) => path === gone || path.startsWith(`${gone}/`));
  assert(!replaced.some(isRemoved), "a commit replaces a file or removes it, not both");
}

/**
 * Carries out a commit, before any store is opened (KD2). Removals come first and are synced, because a
 * database must never be opened with the WAL of its predecessor.
 */
async function putInPlace(directory: string, { replaced, removed }: PendingChanges): Promise<void> {
  const { staging } = dataPaths(directory);
  for (const path of removed) await rm(join(directory, path), { recursive: true, force: true });
  await syncFolders(directory, removed);
  for (const path of replaced) {
    const target = join(directory, path);
    await mkdir(dirname(target), { recursive: true, mode: PRIVATE_DIRECTORY_MODE });
    // The staged file is missing if an earlier, interrupted run has already moved it.
    await ifPresent(move(directory, join(staging, path), target));
  }
  await syncFolders(directory, replaced);
}

/**
 * Moves a staged file into place. It is copied if the target is on another file system, as the log or the state may be.
 */
async function move(directory: string, staged: string, target: string): Promise<void> {
  // A rename replaces a file, but not a folder.
  if ((await stat(staged)).isDirectory()) await rm(target, { recursive: true, force: true });
  try {
    await renameOver(staged, target);
  } catch (error) {
    if (systemErrorCode(error) !== "EXDEV") throw error;
    const copy = `${target}.moving`;
    await rm(copy, { force: true });
    await copyFile(staged, copy);
    await (await FileOwners.note(directory)).giveNew(copy);
    await syncFile(copy);
    await renameOver(copy, target);
  }
}

/** Syncs every folder between the root and one of the paths, unless it was removed. */
async function syncFolders(root: string, paths: readonly string[]): Promise<void> {
  const folders = new Set([""]);
  for (const path of paths) {
    const names = path.split("/").slice(0, -1);
    for (let depth = 1; depth <= names.length; depth += 1) folders.add(names.slice(0, depth).join("/"));
  }
  for (const folder of folders) await ifPresent(syncDirectory(join(root, folder)));
}
