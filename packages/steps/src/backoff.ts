import type { Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";

/** The wait before a retry. It doubles with each attempt, and up to a quarter is added at random. */
export interface Backoff {
  /** The wait before the second attempt. Default: 1,000. */
  readonly delayMs?: number;
  /** The longest wait between two attempts. Default: one hour, or `delayMs` if that is longer. */
  readonly delayMsMax?: number;
}

const BACKOFF_MS_DEFAULT = 1_000;
const BACKOFF_MS_MAX_DEFAULT = 3_600_000;
export const ATTEMPTS_DEFAULT = 3;

/** Returns how long a job or a step waits after it has failed this many times. */
export function backoffMsOf(backoff: Backoff | undefined, failedCount: number, random: Random): number {
  const { delayMs: firstMs = BACKOFF_MS_DEFAULT, delayMsMax = Math.max(firstMs, BACKOFF_MS_MAX_DEFAULT) } =
    backoff ?? {};
  const baseMs = backoffMs(firstMs, failedCount - 1, delayMsMax);
  return Math.min(delayMsMax, baseMs + Math.floor((baseMs * random.below(256)) / 1_024));
}
