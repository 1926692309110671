/** Computes when a schedule is due. The results depend only on the times that are passed in, and never on a clock. */
import { cronTimes, type NextOccurrence } from "./cron-times.ts";
import { assertCronTexts } from "./definition.ts";
import type { ScheduleHeader } from "./stored-schedule.ts";

/** @throws AspenError `invalid_request` */
export function occurrencesOf({
  cron,
  timeZone,
  everyMs,
}: Pick<ScheduleHeader, "cron" | "timeZone" | "everyMs">): NextOccurrence {
  if (everyMs !== undefined) return (afterMs) => (Math.floor(afterMs / everyMs) + 1) * everyMs;
  assertCronTexts(cron, timeZone);
  return cronTimes(cron, timeZone);
}

/**
 * Returns the last occurrence up to `untilMs`. It uses a binary search, because a schedule may have missed millions.
 */
export function lastOccurrence(next: NextOccurrence, firstMs: number, untilMs: number): number {
  let lastMs = firstMs;
  let highMs = untilMs;
  while (lastMs < highMs) {
    const middleMs = Math.floor((lastMs + highMs) / 2);
    const foundMs = next(middleMs) ?? Infinity;
    if (foundMs > middleMs && foundMs <= untilMs) lastMs = foundMs;
    else highMs = middleMs;
  }
  return lastMs;
}

export const AHEAD_MS_MAX = 60_000;

/** Whether a clock that was ahead has moved a schedule past occurrences that are still to come. */
export function isAhead(next: NextOccurrence, positionMs: number | null, clusterMs: number | undefined): boolean {
  return clusterMs !== undefined && (positionMs ?? Infinity) > (next(clusterMs + AHEAD_MS_MAX) ?? Infinity);
}
