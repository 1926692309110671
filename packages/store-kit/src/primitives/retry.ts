import { AspenError, type Clock, type Random } from "@aspenjs/runtime";
import { sleep, throwIfAborted } from "@aspenjs/runtime/internal";
import { isOutage, pauseMs } from "../environment/retries.ts";

const FAILED_START_PAUSE_MS_MIN = 500;
const FAILED_START_PAUSE_MS_MAX = 30_000;

export interface Timing {
  readonly retryClock: Clock;
  readonly random: Random;
}

/** Whether a write that failed with this error may have taken effect nevertheless. */
export function mayHaveApplied(error: unknown): boolean {
  if (!(error instanceof AspenError)) return true;
  const { outcome } = error.details;
  return outcome === "unknown" || (outcome !== "not_applied" && isOutage(error));
}

/** Waits longer with every failure in a row, or until the signal aborts. */
export function backOff({ retryClock, random }: Timing, failureCount: number, signal: AbortSignal): Promise<void> {
  return sleep(retryClock, pauseMs(random, failureCount + 1) / 2, signal);
}

/** Repeats the attempt during an outage, until the signal aborts. The attempt must be safe to repeat. */
export async function retryInOutage<Value>(
  timing: Timing,
  signal: AbortSignal,
  attempt: () => Promise<Value>,
): Promise<Value> {
  for (let failureCount = 0; ; failureCount += 1) {
    throwIfAborted(signal);
    try {
      return await attempt();
    } catch (error) {
      throwIfAborted(signal);
      if (!isOutage(error)) throw error;
    }
    await backOff(timing, failureCount, signal);
  }
}

/**
 * Loads on-demand code, and keeps trying until the signal aborts. Only a page can fail to load it; the first failure is
 * reported.
 */
export function retryLoading<Code>(
  timing: Timing,
  signal: AbortSignal,
  report: (error: unknown) => void,
  load: (signal: AbortSignal) => Promise<Code>,
): Promise<Code> {
  let failureCount = 0;
  return retryInOutage(timing, signal, () =>
    load(signal).catch((error: unknown) => {
      if (failureCount++ === 0 && !signal.aborted) report(error);
      throw error;
    }),
  );
}

/**
 * Runs long-lived work, and retries it while a lazy client fails to start. It reports each failure. The cause may be
 * temporary, for example when the previous process still locks the directory, and background work has no caller that
 * could retry.
 */
export async function retryFailedStarts(
  timing: Timing,
  signal: AbortSignal,
  report: (error: unknown) => void,
  work: () => Promise<void>,
): Promise<void> {
  for (let delayMs = FAILED_START_PAUSE_MS_MIN; !signal.aborted; delayMs *= 2) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof AspenError) || error.details["isFailedStart"] !== true) throw error;
      report(error);
    }
    await sleep(timing.retryClock, Math.min(delayMs, FAILED_START_PAUSE_MS_MAX), signal);
  }
}
