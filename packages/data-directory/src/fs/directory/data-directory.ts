import { AspenError } from "@aspenjs/runtime";
import { availableBytes as freeBytes, ifPresent, makeDirectory } from "@aspenjs/runtime/internal/fs";
import { FileLock } from "@aspenjs/state-machine/internal/sqlite";
import { dataPaths } from "../../data-paths.ts";
import { limits } from "../../limits.ts";
import { lastNodeProcess } from "./node-file.ts";

/**
 * Creates the directory if it is missing, and locks it for this process. Call it before reading any file there, because
 * another process could be replacing that file.
 * @throws AspenError `conflict`: another process has the lock
 */
export async function lockDataDirectory(directory: string): Promise<FileLock> {
  await makeDirectory(directory);
  const lock = await FileLock.forWriting(dataPaths(directory).lock, limits.claimPatienceMs);
  if (lock !== undefined) return lock;
  const pid = await lastNodeProcess(directory);
  const holder = pid === undefined ? "" : `, in ${pid === process.pid ? "this process" : "process"} ${pid}`;
  const message = `${directory} is open already${holder}: only one node at a time can use a data directory`;
  throw new AspenError("conflict", message, { details: { reason: "alreadyOpen", ...(pid !== undefined && { pid }) } });
}

/**
 * Returns the free disk space for a user other than root. If parts of the directory are on other disks, the fullest
 * disk counts.
 */
export async function availableBytes(directory: string): Promise<number> {
  const { log, state, blobs, documents } = dataPaths(directory);
  const parts = await Promise.all([log, state, blobs, documents].map((part) => ifPresent(freeBytes(part))));
  return Math.min(await freeBytes(directory), ...parts.filter((bytes) => bytes !== undefined));
}
