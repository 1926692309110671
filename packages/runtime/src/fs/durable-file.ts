/**
 * Files that survive a crash or a power cut at any instant. Each is written under a temporary ("staged") name, synced
 * and renamed.
 *
 * AF1  A file has either its complete old content or its complete new content.
 * AF2  When a call has returned, its effect is durable: it syncs the content before the name, and the name before it
 *      returns.
 * AF3  Only the owner can read the files and enter the directories that are created here, if the file system has
 *      modes.
 */
import { closeSync, openSync } from "node:fs";
import { link, mkdir, open as openOnce, rename, stat, utimes, type FileHandle } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { AspenError } from "../errors/aspen-error.ts";
import { isPresent, systemErrorCode } from "./file-access.ts";
import { ifChangeable, makePrivate, PRIVATE_FILE_MODE } from "./file-modes.ts";
import { open, retryWhileHeld, retryWhileHeldSync, rm } from "./held-files.ts";
import { withSuffix } from "./staged-name.ts";
import { addRemedy } from "./system-error.ts";

export { PRIVATE_FILE_MODE };
export const PRIVATE_DIRECTORY_MODE = 0o700;
/** Error codes of file systems without hard links. */
const LINKLESS_CODES = ["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"];
/**
 * Error codes of Windows for a directory that cannot be flushed at all: one that this user may not write, such as the
 * root of a drive, or one on a network share. A failure of the disk has another code.
 */
const UNFLUSHABLE_CODES = ["EPERM", "EACCES", "EISDIR", "EINVAL", "ENOTSUP"];
/** Error codes of other systems for a file system that cannot sync directories. */
const UNSYNCABLE_CODES = ["EINVAL", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EBADF"];
/** Makes the staged names of this process unique. */
let creationCount = 0;
/**
 * For each path, the first directory that `makeDirectory` created but has not synced yet. A retry after a failed sync
 * needs this, because the directories exist by then.
 */
const unsynced = new Map<string, string>();

/**
 * Refuses to run under Yarn's Plug'n'Play, which replaces the file handles of Node.js with ones that have no `fsync`.
 */
export function assertFilesCanSync(): void {
  if (process.versions["pnp"] === undefined) return;
  const remedy = 'Run "yarn config set nodeLinker node-modules", and then "yarn install"';
  throw new AspenError("unsupported", `files cannot be synced to disk under Yarn's Plug'n'Play. ${remedy}`);
}

async function withHandle<Result>(handle: FileHandle, use: (handle: FileHandle) => Promise<Result>): Promise<Result> {
  try {
    assertFilesCanSync();
    return await use(handle);
  } finally {
    await handle.close();
  }
}

export async function syncFile(path: string): Promise<void> {
  await withHandle(await open(path, "r+"), (handle) => handle.sync());
}

/**
 * Makes the names in the directory durable. Windows needs this too, because Node.js renames without
 * `MOVEFILE_WRITE_THROUGH`. It flushes only through a handle that may write, which other systems refuse for a directory.
 */
export async function syncDirectory(path: string): Promise<void> {
  const isWindows = process.platform === "win32";
  try {
    const directory = await retryWhileHeld(() => openOnce(path, isWindows ? "r+" : "r"), UNFLUSHABLE_CODES);
    await withHandle(directory, (handle) => handle.sync());
  } catch (error) {
    const code = systemErrorCode(error);
    if (isWindows && UNFLUSHABLE_CODES.includes(code)) return;
    if (!UNSYNCABLE_CODES.includes(code)) throw error;
    const problem = `the file system of ${path} cannot sync a directory, so a power cut could lose files`;
    throw addRemedy(error, `${problem}: use a directory on a local disk or a volume, not a shared folder`);
  }
}

/** Creates the directory and its missing parents. Syncs each new name in its parent (AF2). */
export async function makeDirectory(path: string): Promise<void> {
  const target = resolve(path);
  const firstCreated = (await createDirectories(target)) ?? unsynced.get(target);
  if (firstCreated === undefined) return;
  unsynced.set(target, firstCreated);
  for (let created = target; ; created = dirname(created)) {
    await syncDirectory(dirname(created));
    if (created === firstCreated || created === dirname(created)) break;
  }
  unsynced.delete(target);
}

/**
 * Creates a directory and its missing parents. This avoids `mkdir` with `recursive`, which never returns on a file
 * system that reports the new name as missing, as `/proc` does.
 * @returns the first directory that was created, if any
 */
async function createDirectories(path: string): Promise<string | undefined> {
  if (await isDirectory(path)) return undefined;
  const firstCreated = await createDirectories(dirname(path));
  try {
    await mkdir(path, { mode: PRIVATE_DIRECTORY_MODE });
    return firstCreated ?? path;
  } catch (error) {
    // Another process may have created it in the meantime.
    if (systemErrorCode(error) === "EEXIST" && (await isDirectory(path))) return firstCreated;
    throw error;
  }
}

async function isDirectory(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch (error) {
    // A system error counts as "not a directory" here, because the following `mkdir` reports the errors that matter.
    if (systemErrorCode(error) !== "" && path !== dirname(path)) return false;
    throw error;
  }
}

/**
 * Writes the file, whether or not it exists (AF1). Allows one writer at a time: the staged file always has the same
 * name, so that a crash leaves at most one, which the next write replaces.
 */
export async function replaceFile(path: string, content: string | Uint8Array, modifiedSeconds?: number): Promise<void> {
  const staged = withSuffix(path, ".new");
  try {
    await stage(staged, content);
    if (modifiedSeconds !== undefined) await ifChangeable(utimes(staged, modifiedSeconds + 1, modifiedSeconds));
    await renameOver(staged, path);
  } catch (error) {
    // The temporary file is removed, because it may hold a secret or fill the disk.
    await rm(staged, { force: true }).catch(() => {});
    throw error;
  }
  await syncDirectory(dirname(path));
}

/**
 * Renames a file, and must be used for every rename. It waits while another program, such as a virus scanner, holds
 * the file. The new name is durable only after `syncDirectory`.
 */
export async function renameOver(staged: string, path: string, finalCodes?: readonly string[]): Promise<void> {
  await retryWhileHeld(() => rename(staged, path), finalCodes);
}

/**
 * Creates the file unless it exists. If several writers try at once, exactly one creates it.
 * @returns whether this call created it
 */
export async function createFile(path: string, content: string | Uint8Array): Promise<boolean> {
  creationCount += 1;
  const staged = withSuffix(path, `.new-${process.pid}-${creationCount}`);
  try {
    await stage(staged, content);
    const isCreated = await giveName(staged, path);
    await syncDirectory(dirname(path));
    return isCreated;
  } finally {
    await rm(staged, { force: true });
  }
}

/**
 * Gives a staged file its final name unless that is taken. The staged name may remain: the caller removes it.
 * @returns whether the name was free
 */
export async function giveName(staged: string, path: string): Promise<boolean> {
  try {
    await retryWhileHeld(() => link(staged, path), LINKLESS_CODES);
    return true;
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === "EEXIST") return false;
    if (!LINKLESS_CODES.includes(code)) throw error;
  }
  // Without hard links, two concurrent writers can both get here. The last rename wins.
  if (await isPresent(path)) return false;
  await renameOver(staged, path);
  return true;
}

async function stage(path: string, content: string | Uint8Array): Promise<void> {
  await makeDirectory(dirname(path));
  await withHandle(await open(path, "w", PRIVATE_FILE_MODE), async (handle) => {
    // The mode is set explicitly, because a file that a crash left behind keeps its old mode when it is opened again.
    await makePrivate(handle, path);
    await handle.writeFile(content);
    await handle.sync();
  });
}

/**
 * Creates an empty file unless it exists, without a sync. It does not open an existing one, and closes a new one within
 * the same turn of the event loop: closing a handle releases the locks that this process has on the file.
 */
export function createEmptyFile(path: string): void {
  try {
    closeSync(retryWhileHeldSync(() => openSync(path, "wx", PRIVATE_FILE_MODE)));
  } catch (error) {
    if (systemErrorCode(error) !== "EEXIST") throw error;
  }
}
