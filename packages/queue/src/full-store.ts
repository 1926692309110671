/** How a queue recognizes a full store and waits for space. A page that only adds jobs does not load this file. */
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { retryInOutage, type Timing } from "@aspenjs/store-kit/internal/primitives";

const SPACE_WAIT_MS = 1_000;

/** Whether the cluster has rejected a write because it is full. It accepts the write again once data is deleted. */
export function isFull(error: unknown): boolean {
  return AspenError.isCode(error, "resource_exhausted") && !error.retryable && "limit" in error.details;
}

/** Waits for a moment before a write that a full cluster has rejected is sent again. The signal ends the wait early. */
export function waitForSpace({ retryClock }: Timing, signal: AbortSignal): Promise<void> {
  return sleep(retryClock, SPACE_WAIT_MS, signal);
}

/**
 * Repeats the attempt during an outage and while the cluster is full, until the signal aborts. A full cluster is
 * reported once.
 */
export async function retryUntilStored<Value>(
  timing: Timing,
  signal: AbortSignal,
  report: (error: unknown) => void,
  attempt: () => Promise<Value>,
): Promise<Value> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await retryInOutage(timing, signal, attempt);
    } catch (error) {
      if (!isFull(error)) throw error;
      if (isFirst) report(error);
    }
    await waitForSpace(timing, signal);
  }
}
