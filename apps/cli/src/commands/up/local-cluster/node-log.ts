/** The file that a node of `aspen up` logs to. */
import { open, type FileHandle } from "node:fs/promises";
import { fileLength, ifPresent, PRIVATE_FILE_MODE, renameOver, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { printable } from "@aspenjs/operator/internal";
import { limits } from "../../../limits.ts";

/**
 * Opens a node's log file for appending. A file that has grown too large is first renamed to `.1`, replacing the older
 * one.
 */
export async function openNodeLog(path: string): Promise<FileHandle> {
  if (((await fileLength(path)) ?? 0) > limits.nodeLogBytesMax) await ifPresent(renameOver(path, `${path}.1`));
  return open(path, "a", PRIVATE_FILE_MODE);
}

/**
 * Returns the error with which `aspen-node` has ended, in one line, or `undefined` if it logged none.
 * @param start the size of the log before the node was started
 */
export async function readNodeError(path: string, start: number): Promise<string | undefined> {
  const lines = (await readEnd(path, start)).split("\n");
  const first = lines.findLastIndex((line) => line.startsWith("aspen-node: "));
  if (first === -1) return undefined;
  const [error = "", ...rest] = lines.slice(first);
  const causes = rest.filter((line) => line.startsWith("  caused by: "));
  return [error.replace("aspen-node: ", ""), ...causes].map((line) => printable(line.trim())).join("; ");
}

async function readEnd(path: string, start: number): Promise<string> {
  try {
    await using file = await open(path, "r");
    const { size } = await file.stat();
    const length = Math.max(0, Math.min(size - start, limits.nodeErrorBytesMax));
    const { bytesRead, buffer } = await file.read(Buffer.alloc(length), 0, length, size - length);
    return buffer.toString("utf8", 0, bytesRead);
  } catch (error) {
    if (systemErrorCode(error) !== "") return "";
    throw error;
  }
}
