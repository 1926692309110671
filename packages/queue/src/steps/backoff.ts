import type { Random } from "@aspenjs/runtime";
import type { Backoff } from "../job-options.ts";

const BACKOFF_MS_DEFAULT = 1_000;
const BACKOFF_MS_MAX_DEFAULT = 3_600_000;
export const ATTEMPTS_DEFAULT = 3;

/** Returns how long a job or a step waits after it has failed this many times. */
export function backoffMsOf(backoff: Backoff | undefined, failedCount: number, random: Random): number {
  const { delayMs: firstMs = BACKOFF_MS_DEFAULT, delayMsMax = Math.max(firstMs, BACKOFF_MS_MAX_DEFAULT) } =
    backoff ?? {};
  const baseMs = Math.min(delayMsMax, firstMs * 2 ** Math.min(failedCount - 1, 53));
  return Math.min(delayMsMax, baseMs + Math.floor((baseMs * random.below(256)) / 1_024));
}
