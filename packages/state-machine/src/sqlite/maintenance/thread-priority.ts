import { readlinkSync } from "node:fs";
import { setPriority } from "node:os";
import { basename } from "node:path";
import { isMainThread } from "node:worker_threads";

/** Callers wait for the event loop, and not for this thread. 10 leaves it a tenth of a busy CPU. */
const NICENESS = 10;

/** Linux alone has a priority for each thread. */
export function yieldToEventLoop(): void {
  if (process.platform !== "linux" || isMainThread) return;
  try {
    setPriority(Number(basename(readlinkSync("/proc/thread-self"))), NICENESS);
  } catch {
    // Without `/proc`, or where it is forbidden, the thread competes with the event loop.
  }
}
