/**
 * All threads of a process share libuv's thread pool for asynchronous file calls. A program that hashes passwords or
 * resizes images can fill it for seconds, so a log that runs in a worker thread then writes synchronously instead. A
 * slow disk alone does not trigger that.
 */
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { isHeldFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";

/**
 * Writes and syncs on this thread. It opens a descriptor of its own, because the system reports a failed sync only once
 * per descriptor, and a write in the pool may be using the other one.
 * @returns `false` if the process has no free descriptor, or another program holds the file
 * @throws Error with the system's code
 */
export function writeWithoutPool(path: string, bytes: Buffer, offset: number): boolean {
  let descriptor: number;
  try {
    descriptor = openSync(path, "r+");
  } catch (error) {
    if (["EMFILE", "ENFILE"].includes(systemErrorCode(error)) || isHeldFile(error)) return false;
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
