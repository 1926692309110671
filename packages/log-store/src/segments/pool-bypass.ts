/**
 * All threads of a process share libuv's thread pool for asynchronous file calls. A program that hashes passwords or
 * resizes images can fill it for seconds, so a log that runs in a worker thread then writes synchronously instead. A
 * slow disk alone does not trigger that.
 */
import { closeSync, fdatasyncSync, openSync, stat, writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";

const PATIENCE_MS = 10;

/**
 * Waits for a write in the thread pool, and resolves with `true` when it ends. It resolves with `false` earlier if the
 * pool is clogged, which shows when a trivial `stat` call, which needs no disk, gets no answer either.
 */
export function endsInPool(writing: Promise<void>): Promise<boolean> {
  if (isMainThread) return writing.then(() => true);
  return new Promise((resolve, reject) => {
    let isAsking = false;
    const timer = setInterval(() => {
      // Wait one more turn before giving up: if only this thread was busy, the answer to `stat` arrives in that turn.
      if (isAsking) return void setImmediate(() => isAsking && resolve(false));
      isAsking = true;
      stat("", () => (isAsking = false));
    }, PATIENCE_MS);
    void writing.then(() => resolve(true), reject).then(() => clearInterval(timer));
  });
}

/**
 * Writes and syncs on this thread. It opens a descriptor of its own, because the system reports a failed sync only once
 * per descriptor, and a write in the pool may be using the other one.
 * @returns `false` if the process has no free descriptor
 * @throws Error with the system's code
 */
export function writeWithoutPool(path: string, bytes: Buffer, offset: number): boolean {
  let descriptor: number;
  try {
    descriptor = openSync(path, "r+");
  } catch (error) {
    if (["EMFILE", "ENFILE"].includes(systemErrorCode(error))) return false;
    throw error;
  }
  try {
    writeAllSync(descriptor, bytes, offset);
    fdatasyncSync(descriptor);
    return true;
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Writes all bytes. It loops because a disk that fills up accepts a part, and fails only the next write.
 * @throws Error with the system's code
 */
export function writeAllSync(descriptor: number, bytes: Buffer, offset: number): void {
  for (let at = 0; at < bytes.byteLength;) at += writeSync(descriptor, bytes, at, bytes.byteLength - at, offset + at);
}
