/**
 * Reads files that only their owner may read. `replaceFile` and `createFile` of `@aspenjs/runtime/fs` write such files.
 */
import { stat } from "node:fs/promises";
import { AspenError } from "@aspenjs/runtime";
import { decodeTextFile, ifPresent, lacksFileModes, readFile } from "@aspenjs/runtime/internal/fs";

/** The permission bits of everyone but the owner. */
const OTHERS_MASK = 0o077;
/**
 * This mode is accepted too: systemd credentials and Kubernetes secret volumes belong to root, and the service reads
 * them through its group.
 */
const MOUNTED_SECRET_MODE = 0o440;
/** The devices without file modes that a warning has named. */
const warnedDevices = new Set<number>();

/**
 * Whether a file's mode lets other users in. It is always false on Windows, which uses access lists, and reports every
 * file as readable by all.
 */
export function isOpenToOthers(mode: number): boolean {
  if (process.platform === "win32") return false;
  return (mode & OTHERS_MASK) !== 0 && (mode & 0o777) !== MOUNTED_SECRET_MODE;
}

/**
 * Reads a private text file.
 * @returns `undefined` if there is no such file
 * @throws AspenError `forbidden` if others may read it although its file system has modes; `invalid_request` if
 * it is not a text file
 */
export async function readPrivateFile(path: string): Promise<string | undefined> {
  const stats = await ifPresent(stat(path));
  if (stats === undefined) return undefined;
  if (stats.isDirectory()) throw new AspenError("invalid_request", `${path} is a directory`);
  if (isOpenToOthers(stats.mode)) {
    const remedy = `mount it with mode 0440, or make it private: chmod 600 ${path}`;
    if (!(await lacksFileModes(path))) throw new AspenError("forbidden", `${path} can be read by others; ${remedy}`);
    warnOfMissingModes(path, stats.dev);
  }
  const bytes = await ifPresent(readFile(path));
  if (bytes === undefined) return undefined;
  const text = decodeTextFile(bytes);
  if (text === undefined) throw new AspenError("invalid_request", `${path} is not a text file in UTF-8 or UTF-16`);
  return text;
}

function warnOfMissingModes(path: string, device: number): void {
  if (warnedDevices.has(device)) return;
  warnedDevices.add(device);
  const problem = `${path} is on a file system without file modes, so other users of this machine may read its secrets`;
  const remedy = "In production, use another disk, or mount this one for a single user";
  process.emitWarning(`${problem}. ${remedy}`, { type: "AspenWarning", code: "ASPEN_NO_FILE_MODES" });
}

/**
 * Rethrows `invalid_request` as `corrupt`. Wrong content in a file that the node wrote itself is damage, not a user's
 * mistake.
 */
export function throwAsDamage(path: string, error: unknown): never {
  if (!AspenError.isCode(error, "invalid_request")) throw error;
  throw new AspenError("corrupt", `${path} is damaged`, { cause: error });
}
