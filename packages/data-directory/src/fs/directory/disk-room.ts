import { join } from "node:path";
import { AspenError } from "@aspenjs/api";
import { fileLength } from "@aspenjs/runtime/internal/fs";
import { availableBytes } from "./data-directory.ts";

const MEGABYTE = 1_000_000;
/** For journals and small files. It is small because a compaction is what helps on a disk that is nearly full. */
const SPARE_BYTES = 4 * MEGABYTE;

/** Call it before work that stages files. @throws AspenError `resource_exhausted` */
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

/** Missing files count as empty. */
export async function bytesOfFiles(folder: string, names: readonly string[]): Promise<number> {
  let total = 0;
  for (const name of names) total += (await fileLength(join(folder, name))) ?? 0;
  return total;
}
