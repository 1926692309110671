import { readlinkSync } from "node:fs";
import { setPriority } from "node:os";
import { basename } from "node:path";
import { isMainThread } from "node:worker_threads";

/**
 * The nice value of a background thread, since callers wait for the event loop and not for that thread. With 10 it gets
 * about a tenth of a busy CPU.
 */
const NICENESS = 10;

/**
 * Lowers the priority of the calling worker thread. It does nothing outside Linux, which alone has a priority per
 * thread.
 */
export function yieldToEventLoop(): void {
  if (process.platform !== "linux" || isMainThread) return;
  try {
    setPriority(Number(basename(readlinkSync("/proc/thread-self"))), NICENESS);
  } catch {
    // Without `/proc`, or without permission, the thread keeps its priority. That only costs the event loop some speed.
  }
}
