/**
 * All threads of a process share one pool for file calls. A program that hashes passwords or resizes images can fill it for
 * seconds, so a log in a thread of its own then writes without the pool. A slow disk alone does not cause that.
 */
import { closeSync, fdatasyncSync, openSync, stat, writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";

const PATIENCE_MS = 10;

/** Resolves with `false` if the write still waits, and the pool does not answer a call that needs no disk either. */
export function endsInPool(writing: Promise<void>): Promise<boolean> {
  if (isMainThread) return writing.then(() => true);
  return new Promise((resolve, reject) => {
    let isAsking = false;
    const timer = setInterval(() => {
      // If this thread was busy, the answer comes before the end of the turn.
      if (isAsking) return void setImmediate(() => isAsking && resolve(false));
      isAsking = true;
      stat("", () => (isAsking = false));
    }, PATIENCE_MS);
    void writing.then(() => resolve(true), reject).then(() => clearInterval(timer));
  });
}

/**
 * Uses a descriptor of its own, because the system reports a failed sync only once for each.
 * @returns `false` if the process has no free descriptor @throws Error with the system's code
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

/** A disk that fills up takes a part, and refuses the next write. @throws Error with the system's code */
export function writeAllSync(descriptor: number, bytes: Buffer, offset: number): void {
  for (let at = 0; at < bytes.byteLength;) at += writeSync(descriptor, bytes, at, bytes.byteLength - at, offset + at);
}
