/**
 * Some file systems have no modes, such as FAT, many network shares, and Windows' disks in WSL. They show one mode and
 * one owner for all files, and either ignore `chmod` or refuse it.
 */
import { constants, copyFile as copyWithMode, realpath, stat, type FileHandle } from "node:fs/promises";
import { dirname, join } from "node:path";
import { open, retryWhileHeld, rm, writeFile } from "./held-files.ts";
import { systemErrorCode } from "./system-error.ts";

export const PRIVATE_FILE_MODE = 0o600;
const OTHERS_BITS = 0o077;
/** Errors of `chown`, `chmod` and `utimes` for another user's file, and on file systems without owners and modes. */
export const NOT_CHANGEABLE = ["EPERM", "EACCES", "EINVAL", "ENOSYS", "ENOTSUP", "EOPNOTSUPP"];

/** Awaits a change of a file's mode, owner or times, and accepts that the file system refuses it. */
export async function ifChangeable(change: Promise<void>): Promise<void> {
  try {
    await change;
  } catch (error) {
    if (!NOT_CHANGEABLE.includes(systemErrorCode(error))) throw error;
  }
}

/**
 * Returns true if the file system of this file cannot make a file private. The function tries `chmod` on a new, empty
 * file in the same directory, because a `chmod` of the file itself would hide that a secret was exposed.
 */
export async function lacksFileModes(path: string): Promise<boolean> {
  try {
    const probePath = join(dirname(await realpath(path)), `.aspen-modes-${crypto.randomUUID()}`);
    const probe = await open(probePath, "wx", PRIVATE_FILE_MODE);
    try {
      await ifChangeable(probe.chmod(PRIVATE_FILE_MODE));
      const [{ mode, dev }, original] = await Promise.all([probe.stat(), stat(path)]);
      // A file that is mounted by itself is on another file system than its directory.
      return (mode & OTHERS_BITS) !== 0 && dev === original.dev;
    } finally {
      await probe.close();
      await rm(probePath, { force: true });
    }
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    // The empty file could not be tried. Assuming that modes work is safe, because an exposed secret is then refused.
    return false;
  }
}

/** @throws Error with the system's code, if the file stays open to others although its file system has modes */
export async function makePrivate(file: FileHandle, path: string): Promise<void> {
  try {
    await file.chmod(PRIVATE_FILE_MODE);
  } catch (error) {
    if (!NOT_CHANGEABLE.includes(systemErrorCode(error))) throw error;
    if (((await file.stat()).mode & OTHERS_BITS) !== 0 && !(await lacksFileModes(path))) throw error;
  }
}

/** `copyFile` of Node.js, which also waits for a held file, and works where the mode of the copy cannot be set. */
export async function copyFile(from: string, to: string, flags = 0): Promise<void> {
  try {
    return await retryWhileHeld(() => copyWithMode(from, to, flags));
  } catch (error) {
    if (process.platform === "win32" || !NOT_CHANGEABLE.includes(systemErrorCode(error))) throw error;
  }
  const source = await open(from, "r");
  try {
    const flag = (flags & constants.COPYFILE_EXCL) === 0 ? "w" : "wx";
    await writeFile(to, source.createReadStream(), { flag, mode: PRIVATE_FILE_MODE });
  } finally {
    await source.close();
  }
}
