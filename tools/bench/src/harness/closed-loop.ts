import { setTimeout as sleep } from "node:timers/promises";
import { callWhile } from "./callers.ts";
import { cpuUsOf, ownCpuUs } from "./process-usage.ts";
import { latencyOf } from "./statistics.ts";

interface Loop {
  readonly callers: number;
  readonly warmUpMs: number;
  readonly durationMs: number;
  readonly serverPids: readonly number[];
  readonly operation: (caller: number) => Promise<unknown>;
  /** How long a caller waits after an operation that took this long. */
  readonly pauseMs?: ((latencyMs: number) => number) | undefined;
}

export interface LoopReport {
  readonly opsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly serverCpuUsPerOp: number;
  readonly clientCpuUsPerOp: number;
  /** The number of failed operations, including those of the warm-up. */
  readonly errors: number;
  readonly firstError: string | undefined;
}

/** A caller pauses after an error, so that an operation that fails at once cannot starve the event loop. */
const PAUSE_AFTER_ERROR_MS = 20;

/** Runs callers in a closed loop, and reports their rate, latency and CPU time after a warm-up. Failures are counted. */
export async function runClosedLoop(loop: Loop): Promise<LoopReport> {
  const startMs = performance.now() + loop.warmUpMs;
  const endMs = startMs + loop.durationMs;
  const latencies: number[] = [];
  let errors = 0;
  let firstError: string | undefined;
  const operate = async (_: number, caller: number): Promise<void> => {
    const sentMs = performance.now();
    try {
      await loop.operation(caller);
    } catch (error) {
      errors += 1;
      firstError ??= String(error);
      return sleep(PAUSE_AFTER_ERROR_MS);
    }
    const doneMs = performance.now();
    if (doneMs >= startMs && doneMs < endMs) latencies.push(doneMs - sentMs);
    if (loop.pauseMs !== undefined) await sleep(Math.max(0, loop.pauseMs(doneMs - sentMs)));
  };
  const cpuAt = async (atMs: number) => {
    await sleep(Math.max(0, atMs - performance.now()));
    return { clientUs: ownCpuUs(), serverUs: cpuUsOf(loop.serverPids) };
  };
  const callers = callWhile(loop.callers, () => performance.now() < endMs, operate);
  const [before, after] = await Promise.all([cpuAt(startMs), cpuAt(endMs), callers]);
  return {
    opsPerSecond: (latencies.length * 1_000) / loop.durationMs,
    ...latencyOf(latencies),
    serverCpuUsPerOp: (after.serverUs - before.serverUs) / latencies.length,
    clientCpuUsPerOp: (after.clientUs - before.clientUs) / latencies.length,
    errors,
    firstError,
  };
}
