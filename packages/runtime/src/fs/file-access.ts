import type { StatsFs } from "node:fs";
import { stat, statfs } from "node:fs/promises";
import { open } from "./held-files.ts";
import { systemErrorCode } from "./system-error.ts";

export { systemErrorCode };

export function isMissingFile(error: unknown): boolean {
  return systemErrorCode(error) === "ENOENT";
}

/** The result of a call to the file system; `undefined` if its file or directory does not exist. */
export async function ifPresent<Result>(call: Promise<Result>): Promise<Result | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isMissingFile(error)) return undefined;
    throw error;
  }
}

/** `undefined` when the file does not exist. */
export async function fileLength(path: string): Promise<number | undefined> {
  return (await ifPresent(stat(path)))?.size;
}

/** Whether a file or directory has this path. */
export async function isPresent(path: string): Promise<boolean> {
  return (await fileLength(path)) !== undefined;
}

/** The size of the disk that holds this path, and its free space without what is reserved for root. */
export async function diskSpace(
  path: string,
): Promise<{ readonly totalBytes: number; readonly availableBytes: number }> {
  const { blocks, bavail, bsize, frsize }: StatsFs & { frsize?: number } = await statfs(path);
  // Blocks are counted in `frsize`, which older versions of Node.js do not report. `bsize` is the best size of a transfer.
  const blockBytes = frsize || bsize;
  return { totalBytes: blocks * blockBytes, availableBytes: bavail * blockBytes };
}

export async function availableBytes(path: string): Promise<number> {
  return (await diskSpace(path)).availableBytes;
}

/** The beginning of a file. Also reads pipes, such as `<(…)` in a shell, which return their content in parts. */
export async function readAtMost(path: string, bytesMax: number): Promise<Buffer> {
  const file = await open(path, "r");
  try {
    const buffer = Buffer.alloc(bytesMax);
    let length = 0;
    while (length < bytesMax) {
      const { bytesRead } = await file.read(buffer, length, bytesMax - length, null);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return buffer.subarray(0, length);
  } finally {
    await file.close();
  }
}
