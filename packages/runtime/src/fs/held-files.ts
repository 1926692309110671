/**
 * The file calls of Node.js, repeated for a bounded time while the file is "held": open in another program, such as a
 * virus scanner, that does not share it. This happens on Windows, and on Windows' disks that other systems mount. Code
 * that opens, renames or removes a file of a store uses these in place of those of `node:fs`.
 *
 * The last error keeps its system code, and its message gains the remedy.
 */
import * as files from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError } from "../errors/aspen-error.ts";
import { addRemedy, systemErrorCode } from "./system-error.ts";

const RETRY_TIMEOUT_MS = 3_000;
/** A synchronous call waits less, because its thread does nothing else meanwhile. */
const BLOCKING_RETRY_TIMEOUT_MS = 1_000;
const PAUSE_MS = 20;
/** These calls are never repeated, because they may have had a part of their effect. */
const FINAL_CALLS = /^(fsync|fdatasync|write|close)$/;
const REMEDY =
  "another program may hold the file: exclude its directory from virus scanners and from backup and sync tools, " +
  "check that this user may change it, and try again";

/** Whether the error may mean a held file. Windows uses two of these codes for a missing permission too. */
export function isHeldFile(error: unknown): boolean {
  const { syscall = "" } = Object(error) as NodeJS.ErrnoException;
  const codes = process.platform === "win32" ? ["EBUSY", "EPERM", "EACCES"] : ["EBUSY"];
  return codes.includes(systemErrorCode(error)) && !FINAL_CALLS.test(syscall);
}

/**
 * Returns the error for a file that was still held after the last attempt. The code is `resource_exhausted`, so that
 * the caller tries again later, and does not treat the file as damaged.
 */
export function heldFileError(cause: unknown): AspenError {
  return new AspenError("resource_exhausted", (addRemedy(cause, REMEDY) as Error).message, { cause });
}

/** @param finalCodes codes that have another meaning for this call, and end it at once */
export async function retryWhileHeld<Result>(
  call: () => Promise<Result>,
  finalCodes: readonly string[] = [],
): Promise<Result> {
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    try {
      return await call();
    } catch (error) {
      if (!isHeldFile(error) || finalCodes.includes(systemErrorCode(error))) throw error;
      if (waitedMs >= RETRY_TIMEOUT_MS) throw addRemedy(error, REMEDY);
    }
    await delay(PAUSE_MS);
  }
}

export function retryWhileHeldSync<Result>(call: () => Result): Result {
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    try {
      return call();
    } catch (error) {
      if (!isHeldFile(error)) throw error;
      if (waitedMs >= BLOCKING_RETRY_TIMEOUT_MS) throw addRemedy(error, REMEDY);
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
  }
}

export const open: typeof files.open = (...given) => retryWhileHeld(() => files.open(...given));
export const rm: typeof files.rm = (...given) => retryWhileHeld(() => files.rm(...given));
export const unlink: typeof files.unlink = (path) => retryWhileHeld(() => files.unlink(path));
export const readFile = ((...given: Parameters<typeof files.readFile>) =>
  retryWhileHeld(() => files.readFile(...given))) as typeof files.readFile;

/** Repeats only the opening, because content from a stream cannot be read twice. */
export async function writeFile(
  path: string,
  content: Parameters<typeof files.writeFile>[1],
  {
    flag = "w",
    mode,
    flush,
  }: { readonly flag?: string | number; readonly mode?: number; readonly flush?: boolean } = {},
): Promise<void> {
  const file = await open(path, flag, mode);
  try {
    await files.writeFile(file, content);
    if (flush === true) await file.sync();
  } finally {
    await file.close();
  }
}
