/**
 * Ensures that only one process writes a log. LMDB allows many writers, and two nodes would corrupt each other's log.
 *
 * LMDB's reader table serves as the lock. A process that has read once keeps a slot in it until it closes the database, and a
 * record lock of the kernel shows whether that process still runs, even after `kill -9`. A process looks for other slots before
 * it takes its own, and again afterwards. So of two processes that start at once, at least one sees the other.
 */
import { stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { StorageFault } from "@aspenjs/ports";
import { HEADER_KEY, LOCK_SUFFIX, type RowDatabase } from "./lmdb-environment.ts";

/**
 * How many times to check whether another reader has left. It may be a process that is just ending, or that process's
 * probe.
 */
const CLAIM_ATTEMPTS_MAX = 20;
const CLAIM_PAUSE_MS = 100;

export async function claimDatabase(database: RowDatabase, directory: string): Promise<StorageFault | undefined> {
  let holders = holderIds(database);
  for (let attempt = 1; holders.length > 0 && attempt < CLAIM_ATTEMPTS_MAX; attempt += 1) {
    await sleep(CLAIM_PAUSE_MS);
    holders = holderIds(database);
  }
  if (holders.length > 0) return claimedFault(directory, holders);
  database.getBinary(HEADER_KEY);
  const others = holderIds(database).filter((processId) => processId !== process.pid);
  return others.length > 0 ? claimedFault(directory, others) : undefined;
}

/**
 * Returns the inode numbers of the log file and its lock file. If they change between opening and claiming the log, its
 * previous owner has rewritten it, and this process has claimed a file that was replaced.
 */
export async function fileIds(file: string): Promise<string> {
  const found = await Promise.all([file, file + LOCK_SUFFIX].map((path) => stat(path, { bigint: true })));
  return found.map(({ ino }) => ino).join(" ");
}

/**
 * Returns the ids of the live processes in LMDB's reader table. LMDB prints that table as a heading and lines of
 * "process id, thread, transaction".
 */
function holderIds(database: RowDatabase): readonly number[] {
  database.readerCheck();
  return database
    .readerList()
    .split("\n")
    .flatMap((line) => {
      const processId = /^\s*(\d+)\s+[0-9a-f]+\s+(?:\d+|-)$/.exec(line)?.[1];
      return processId === undefined ? [] : [Number(processId)];
    });
}

export function claimedFault(directory: string, processIds: readonly number[]): StorageFault {
  const holders =
    processIds.length === 0 ? "this or another process" : `process ${[...new Set(processIds)].join(", ")}`;
  return { code: "in_use", message: `the log in ${directory} is open already, in ${holders}` };
}
