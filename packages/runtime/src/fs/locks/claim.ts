/**
 * A lock that reaches into other containers, and stays when the program reads or copies its own files: `flock` on an empty
 * file. It belongs to the open file, so the command `flock` can take it on a descriptor of this process, and end.
 *
 * Only the holder removes the file, before it unlocks. A lock counts if its file still has the name afterwards.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, fchownSync, fstatSync, openSync, statSync, unlinkSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { isShortage } from "../shortage.ts";
import { lockInKeeper } from "./claim-keeper.ts";

/** `O_EXLOCK | O_NONBLOCK`, with which `open` takes this lock on macOS and BSD. */
export const BSD_LOCK_FLAGS = /darwin|bsd/.test(process.platform) ? 0x24 : 0;
const OPEN_FLAGS = constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW | BSD_LOCK_FLAGS;

type Release = () => void;

/** @returns a function that releases the lock once; `undefined` when it is held @throws Error with the system's code */
export async function takeClaim(name: string, isFileKept = false): Promise<Release | undefined> {
  // On Windows, the other locks belong to their handles already.
  if (process.platform === "win32") return () => {};
  const path = resolve(name);
  let descriptor: number;
  try {
    descriptor = openSync(path, OPEN_FLAGS, PRIVATE_FILE_MODE);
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
    unlock = await lock(path, descriptor);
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
      // A failed disk keeps the file, as a killed process does. Without its lock it means nothing.
    }
    close();
  };
}

/** Adds a claim to a lock that earlier releases look for. Afterwards the caller has both, or neither. */
export async function addClaim<Done>(
  path: string,
  unlock: (() => Done) | undefined,
): Promise<(() => Done) | undefined> {
  if (unlock === undefined) return undefined;
  const release = await takeClaim(path).catch(async (error: unknown) => {
    await unlock();
    throw error;
  });
  if (release === undefined) return void (await unlock());
  return () => {
    release();
    return unlock();
  };
}

/** A command of root that is killed must not leave a file that the service cannot open. */
function giveToOwner(path: string, descriptor: number): void {
  const file = fstatSync(descriptor);
  const { uid, gid } = statSync(dirname(path));
  try {
    if (file.uid === 0 && uid !== 0 && file.nlink === 1 && file.size === 0) fchownSync(descriptor, uid, gid);
  } catch (error) {
    // The root of a container may lack this right, or not know the owner.
    if (!["EPERM", "EINVAL"].includes(systemErrorCode(error))) throw error;
  }
}

async function lock(path: string, descriptor: number): Promise<Release | undefined> {
  if (BSD_LOCK_FLAGS !== 0) return () => {};
  try {
    return await runFlock(descriptor).catch((error: unknown) => {
      if (["ENOENT", "EACCES"].includes(systemErrorCode(error))) return lockInKeeper(path);
      throw error;
    });
  } catch (error) {
    if (isShortage(error)) throw error;
    // Stores also run where no process may be started, or the file system has no such lock. Their other lock remains.
    process.emitWarning(`Aspen cannot lock ${path} (${String(error)}): do not share it between containers`);
    return () => {};
  }
}

async function runFlock(descriptor: number): Promise<Release | undefined> {
  // All processes of a machine must find the command, whatever their own path.
  const env = { PATH: `/usr/bin:/bin:${process.env["PATH"] || "/usr/local/bin"}` };
  const child = spawn("flock", ["-xn", "0"], { env, stdio: [descriptor, "ignore", "pipe"] });
  await once(child, "spawn");
  const [problem] = await Promise.all([child.stderr && text(child.stderr), once(child, "exit")]);
  if (child.exitCode === 0) return () => {};
  // It says nothing when the lock is held. BusyBox has no exit code for that alone.
  if (!problem) return undefined;
  throw new Error(problem.trim());
}
