import { join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { fileLength } from "@aspenjs/runtime/internal/fs";
import { availableBytes } from "./data-directory.ts";

const MEGABYTE = 1_000_000;
/**
 * Extra space required for journals and small files. It is small, so that a compaction still works on a nearly full
 * disk.
 */
const SPARE_BYTES = 4 * MEGABYTE;

/** Checks that the disk has room for the files that a command will stage. @throws AspenError `resource_exhausted` */
export async function assertRoom(directory: string, work: string, stagedBytes: number): Promise<void> {
  const neededBytes = Math.ceil(stagedBytes) + SPARE_BYTES;
  const leftBytes = await availableBytes(directory);
  if (leftBytes >= neededBytes) return;
  const problem = `${work} needs ${Math.ceil(neededBytes / MEGABYTE)} MB, and ${Math.floor(leftBytes / MEGABYTE)} MB are free`;
  throw new AspenError("resource_exhausted", `${problem} in ${directory}; free disk space, or use a larger disk`, {
    retryable: false,
    details: { neededBytes, availableBytes: leftBytes },
  });
}

/** Returns the total size of the files. Missing files count as empty. */
export async function bytesOfFiles(folder: string, names: readonly string[]): Promise<number> {
  let total = 0;
  for (const name of names) total += (await fileLength(join(folder, name))) ?? 0;
  return total;
}
