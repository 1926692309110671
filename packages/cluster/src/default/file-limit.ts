/**
 * Fits the limit of clients to the limit of file descriptors. Each client needs a descriptor, and a node without a free
 * one could not open its next log segment, and would stop.
 */
import { readFile } from "node:fs/promises";
import type { Logger } from "@aspenjs/runtime";
import { ifPresent } from "@aspenjs/runtime/internal/fs";

/** The file descriptors that are kept free for data files, connections to members and running handshakes. */
const RESERVED_FILES = 1_024;
/**
 * Each client counts as one and a half descriptors, because the transport also lets half as many connections wait for
 * their handshake.
 */
const FILES_PER_CLIENT = 1.5;

/** The number of clients that fits the limit of open files. Logs a warning if it is less than wanted. */
export function clientsWithin(filesMax: number, wanted: number, logger: Logger): number {
  const clientsMax = Math.max(1, Math.floor((filesMax - Math.min(RESERVED_FILES, filesMax / 2)) / FILES_PER_CLIENT));
  if (wanted <= clientsMax) return wanted;
  const filesNeeded = Math.ceil(wanted * FILES_PER_CLIENT) + RESERVED_FILES;
  const message =
    "clients-max is lowered to fit the limit of file descriptors; raise that with ulimit -n or LimitNOFILE";
  logger.log("warn", message, { clientsMax, wanted, filesMax, filesNeeded });
  return clientsMax;
}

/**
 * Returns the limit of open files, or `Infinity` if the system has none, as on Windows. Node.js raises the soft limit
 * to the hard one when it starts.
 */
export async function readFilesMax(): Promise<number> {
  if (process.platform === "win32") return Infinity;
  const table = await ifPresent(readFile("/proc/self/limits", "utf8"));
  const soft = table === undefined ? reportedLimit() : /^Max open files +(\d+)/m.exec(table)?.[1];
  return Number(soft) > 0 ? Number(soft) : Infinity;
}

/**
 * Reads the limit of open files from the diagnostic report of Node.js, which takes some milliseconds. Without
 * `excludeNetwork`, the report would look up the name of each socket's peer.
 */
function reportedLimit(): unknown {
  const report: typeof process.report & { excludeNetwork?: boolean } = process.report;
  const { excludeNetwork = false } = report;
  report.excludeNetwork = true;
  const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  report.excludeNetwork = excludeNetwork;
  return userLimits?.open_files?.soft;
}
