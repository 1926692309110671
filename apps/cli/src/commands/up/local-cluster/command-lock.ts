/**
 * Locks a directory for one run of a command, and tells which process holds it. The lock files of `aspen up` are named
 * `up.lock.1`, `up.lock.2` and so on; the one with the highest number counts, and contains the ID of the process.
 *
 * IL1  A number is used once. A stale lock is not removed but superseded by the next number, which only one of several
 *      processes can create.
 * IL2  The highest number is never removed, so a process that acts on an outdated list finds a higher number afterwards.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import {
  createFile,
  ifPresent,
  isProcessAlive,
  readAtMost,
  readFile,
  rm,
  systemErrorCode,
  writeFile,
} from "@aspenjs/runtime/internal/fs";

const LOCK_BYTES_MAX = 32;
const RELEASED = "0\n";

/**
 * @param command a word among the arguments of each process that takes the lock
 * @param refusal makes the error that is thrown when another process holds the lock
 * @returns a function that releases the lock
 */
export async function lockCommand(
  directory: string,
  command: string,
  refusal: (pid: number, path: string) => Error,
): Promise<() => Promise<void>> {
  const pathOf = (number: number): string => join(directory, `${command}.lock.${number}`);
  for (;;) {
    const highest = Math.max(0, ...(await lockNumbers(directory, command)));
    const holder = highest > 0 ? await readHolder(pathOf(highest)) : 0;
    const isHeld = holder > 0 && holder !== process.pid && (await isRunning(holder, command));
    if (isHeld) throw refusal(holder, pathOf(highest));
    const own = highest + 1;
    if (!(await createFile(pathOf(own), `${process.pid}\n`))) continue;
    const numbers = await lockNumbers(directory, command);
    if (own === Math.max(...numbers)) {
      await removeAll(numbers.filter((number) => number < own).map(pathOf));
      return () => writeFile(pathOf(own), RELEASED);
    }
    await removeAll([pathOf(own)]);
  }
}

async function lockNumbers(directory: string, command: string): Promise<readonly number[]> {
  return (await readdir(directory)).flatMap((name) => {
    const [, owner, number] = /^(.+)\.lock\.(\d{1,15})$/.exec(name) ?? [];
    return owner === command ? [Number(number)] : [];
  });
}

/**
 * Reads the process ID in a lock file. Returns `NaN` if the file is damaged or was removed meanwhile, which counts as
 * unlocked.
 */
async function readHolder(path: string): Promise<number> {
  return Number((await ifPresent(readAtMost(path, LOCK_BYTES_MAX)))?.toString());
}

async function removeAll(paths: readonly string[]): Promise<void> {
  await Promise.all(paths.map((path) => rm(path, { force: true })));
}

/**
 * Whether this process is alive and runs the command, because after a reboot its ID may belong to another program.
 * Without `/proc`, any live process counts.
 */
async function isRunning(pid: number, command: string): Promise<boolean> {
  if (!isProcessAlive(pid)) return false;
  try {
    return (await readFile(`/proc/${pid}/cmdline`, "utf8")).split("\0").includes(command);
  } catch (error) {
    if (systemErrorCode(error) !== "") return true;
    throw error;
  }
}
