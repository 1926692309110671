/**
 * A "claim" is the lock on an empty file that every store takes. It works across containers, and survives when the
 * program reads or copies its own files.
 *
 * Only the holder removes the file, and does so before it unlocks. So a new lock is valid only if the path still leads
 * to the locked file afterwards.
 */
import { closeSync, constants, fchownSync, fstatSync, openSync, statSync, unlinkSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { NOT_CHANGEABLE } from "../file-modes.ts";
import { retryWhileHeldSync } from "../held-files.ts";
import { lockOnLinux } from "./linux-locks.ts";

/** `O_EXLOCK | O_NONBLOCK`, with which `open` takes this lock on macOS and BSD. */
export const BSD_LOCK_FLAGS = /darwin|bsd/.test(process.platform) ? 0x24 : 0;
const OPEN_FLAGS = constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW | BSD_LOCK_FLAGS;

type Release = () => void;

/**
 * Takes the lock.
 * @returns a function that releases it; `undefined` if it is already held
 * @throws Error with the system's code
 */
export async function takeClaim(name: string, isFileKept = false): Promise<Release | undefined> {
  // Windows needs no such lock, because its other file locks already belong to their handles.
  if (process.platform === "win32") return () => {};
  const path = resolve(name);
  let descriptor: number;
  try {
    descriptor = retryWhileHeldSync(() => openSync(path, OPEN_FLAGS, PRIVATE_FILE_MODE));
  } catch (error) {
    if (systemErrorCode(error) === "EAGAIN") return undefined;
    throw error;
  }
  let unlock: Release | undefined;
  const hasName = (): boolean =>
    statSync(path, { bigint: true, throwIfNoEntry: false })?.ino === fstatSync(descriptor, { bigint: true }).ino;
  const close = (): void => {
    unlock?.();
    unlock = undefined;
    closeSync(descriptor);
  };
  try {
    giveToOwner(path, descriptor);
    unlock = BSD_LOCK_FLAGS === 0 ? await lockOnLinux(path, descriptor) : () => {};
    if (unlock === undefined || !hasName()) {
      close();
      return undefined;
    }
  } catch (error) {
    close();
    throw error;
  }
  return () => {
    if (unlock === undefined) return;
    try {
      if (!isFileKept && hasName()) unlinkSync(path);
    } catch {
      // If the file cannot be removed, it stays, as after a killed process. That is harmless, because only the lock on
      // it matters.
    }
    close();
  };
}

/**
 * Gives a lock file that root created to the directory's owner, so that a killed root command leaves no file that the
 * service cannot open.
 */
function giveToOwner(path: string, descriptor: number): void {
  const file = fstatSync(descriptor);
  const { uid, gid } = statSync(dirname(path));
  try {
    if (file.uid === 0 && uid !== 0 && file.nlink === 1 && file.size === 0) fchownSync(descriptor, uid, gid);
  } catch (error) {
    // Root in a container may lack the right to change owners, or may not know the owner's id.
    if (!NOT_CHANGEABLE.includes(systemErrorCode(error))) throw error;
  }
}
