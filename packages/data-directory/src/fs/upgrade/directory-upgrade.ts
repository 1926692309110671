/**
 * Upgrades a data directory to a version that this release uses, one step for each version. `compat/upgrade-steps.ts`
 * lists the steps. Restores and recoveries replace files by the same staging and commit.
 *
 * A step reads the directory and writes changed files into a staging directory next to them. One atomic replacement of
 * `identity.json` then commits the step: it upgrades the format version and lists the files that still have to be put
 * in place. If that is interrupted, the next start repeats it.
 *
 * Invariants
 * KD1  Before the commit only the staging directory has changed, so the release that wrote the data directory can
 *      still use it.
 * KD2  After the commit, releases that do not know the new version refuse the directory, and an interrupted step is
 *      completed before any store is opened.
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
import { UPGRADE_STEPS } from "../compat/upgrade-steps.ts";
import {
  formatDirectoryRecord,
  isPathWithin,
  readDirectoryRecord,
  type DirectoryRecord,
  type PendingChanges,
} from "../directory/directory-record.ts";
import { FileOwners } from "../directory/file-owners.ts";
import { LMDB_VERSION, logStoreOf } from "../directory/identity-record.ts";
import type { UpgradeChanges, UpgradeStep } from "./upgrade-step.ts";

const FIRST_VERSION = 1;

/** The latest format version that this release knows. New data directories get it. */
export function currentVersion(steps: readonly UpgradeStep[] = UPGRADE_STEPS): number {
  return FIRST_VERSION + steps.length;
}

/** Whether this release must upgrade a directory of the version before it can read it. */
export function isUpgradeNeeded(version: number, steps: readonly UpgradeStep[] = UPGRADE_STEPS): boolean {
  return steps.slice(version - FIRST_VERSION).some((step) => step.isOptional !== true && step.isVersionOnly !== true);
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
  if (record === undefined || record.version > currentVersion()) return;
  const found = logStoreOf({ ...record.fields, version: record.version });
  if (found === wanted) return;
  const change =
    record.version === LMDB_VERSION
      ? 'run "aspen-node compact --upgrade" first, which moves the log to segments'
      : "make a backup and restore it into an empty directory, which loses the writes after the backup; " +
        "in a cluster, add a node with the new store before you remove this one";
  const problem = `${directory} has the log store ${found}, and ${setting} is ${wanted}`;
  throw new AspenError("invalid_request", `${problem}; remove the setting. To change the store, ${change}`);
}

/** Returns the log store of a data directory, or `undefined` if the directory is new. @throws AspenError `corrupt` */
export async function readLogStore(directory: string): Promise<LogStoreKind | undefined> {
  const record = await readDirectoryRecord(directory);
  return record && logStoreOf({ ...record.fields, version: record.version });
}

/**
 * Completes an interrupted step, and takes the upgrade steps that this release needs. The caller must hold the
 * directory's lock. A directory without an identity is not changed.
 * @throws AspenError `unsupported`: a later release wrote the directory; `corrupt`, `forbidden`
 */
export async function upgradeDirectory(
  directory: string,
  logger: Logger,
  steps: readonly UpgradeStep[] = UPGRADE_STEPS,
): Promise<void> {
  const { staging } = dataPaths(directory);
  for (;;) {
    const record = await readDirectoryRecord(directory);
    if (record === undefined) return removeLeftovers(staging, logger);
    const { version, pending } = record;
    if (version > currentVersion(steps)) throw laterVersionError(directory, version, currentVersion(steps));
    if (pending !== undefined) {
      await putInPlace(directory, pending);
      await replaceIdentity(directory, { ...record, pending: undefined });
      continue;
    }
    const next = steps[version - FIRST_VERSION];
    const step = next?.isVersionOnly === true || isUpgradeNeeded(version, steps) ? next : undefined;
    if (step === undefined) return removeLeftovers(staging, logger);
    logger.log("info", "upgrading the data directory", { from: version, to: version + 1, step: step.name });
    await commitStep(directory, step, record);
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
  if (record !== undefined && (record.pending !== undefined || record.version > currentVersion())) return;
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

async function commitStep(directory: string, step: UpgradeStep, { version, fields }: DirectoryRecord): Promise<void> {
  const stagingDirectory = await makeStaging(directory);
  try {
    await commitStaged(directory, version + 1, await step.prepare({ directory, stagingDirectory, fields }));
  } catch (error) {
    // An error of the cleanup is dropped, so that the caller sees the original one. The next start removes any
    // leftovers.
    await discardStaged(directory).catch(() => {});
    throw error;
  }
}

/**
 * Syncs the staged files, and commits them by listing them in a new `identity.json`. Until then only the staging
 * directory has changed (KD1). `upgradeDirectory` moves the files afterwards.
 */
export async function commitStaged(directory: string, version: number, changes: UpgradeChanges): Promise<void> {
  const { staging } = dataPaths(directory);
  const { replaced, removed, fields } = changes;
  assertChanges(changes);
  for (const path of replaced) await syncStaged(join(staging, path));
  await syncFolders(staging, replaced);
  await syncDirectory(directory);
  await replaceIdentity(directory, { version, pending: { replaced, removed }, fields });
}

/** Syncs a staged file or directory. The content of a staged directory was already synced when it was written. */
async function syncStaged(path: string): Promise<void> {
  await ((await stat(path)).isDirectory() ? syncDirectory(path) : syncFile(path));
}

/** Putting the files in place may happen twice, so no file may be both replaced and removed. */
function assertChanges({ replaced, removed }: PendingChanges): void {
  assert([...replaced, ...removed].every(isPathWithin), "a step only changes files of the data directory");
  const isRemoved = (path: string): boolean => removed.some((gone) => path === gone || path.startsWith(`${gone}/`));
  assert(!replaced.some(isRemoved), "a step replaces a file or removes it, not both");
}

/**
 * Carries out a committed step, before any store is opened (KD2). Removals come first and are synced, because a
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
