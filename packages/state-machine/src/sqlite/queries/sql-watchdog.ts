/**
 * The script of a thread that kills its own process: while a statement runs, the main thread cannot. The first query
 * waits for this thread, so it loads no module of the project.
 */
import assert from "node:assert/strict";
import { parentPort, workerData } from "node:worker_threads";

export interface SqlWatchdogOptions {
  readonly parentPid: number;
  readonly graceMs: number;
  readonly memoryBytesMax: number;
}

const CHECK_EVERY_MS = 10;

assert(parentPort !== null, "the watchdog runs in a worker thread");
const { parentPid, graceMs, memoryBytesMax } = workerData as SqlWatchdogOptions;
let watch: NodeJS.Timeout | undefined;

parentPort.on("message", ({ deadlineMs }: { readonly deadlineMs: number | undefined }) => {
  clearInterval(watch);
  if (deadlineMs === undefined) return;
  const endMs = performance.now() + deadlineMs + graceMs;
  watch = setInterval(() => {
    if (performance.now() > endMs || process.ppid !== parentPid) process.kill(process.pid, "SIGKILL");
    // SIGTERM is used only for this case, so the parent can tell from the signal that memory was the reason.
    if (process.memoryUsage.rss() > memoryBytesMax) process.kill(process.pid, "SIGTERM");
  }, CHECK_EVERY_MS);
});
parentPort.postMessage("started");
