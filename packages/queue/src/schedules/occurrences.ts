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

/** How many expressions, and how many results for each, `sharedOccurrences` remembers. */
const REMEMBERED_MAX = 256;

/**
 * Returns a form of `occurrencesOf` that remembers its results. Schedules that are due together mostly have the same
 * times, and computing those in a time zone costs more than adding the job.
 */
export function sharedOccurrences(): typeof occurrencesOf {
  const byTimes = new Map<string, NextOccurrence>();
  return (times) =>
    remembered(byTimes, JSON.stringify([times.cron, times.timeZone, times.everyMs]), () => {
      const next = occurrencesOf(times);
      const results = new Map<number, number | undefined>();
      return (afterMs) => remembered(results, afterMs, next);
    });
}

function remembered<Key, Value>(known: Map<Key, Value>, key: Key, compute: (key: Key) => Value): Value {
  if (known.has(key)) return known.get(key) as Value;
  if (known.size === REMEMBERED_MAX) known.clear();
  const value = compute(key);
  known.set(key, value);
  return value;
}

/**
 * Returns the last occurrence up to `untilMs`. It uses a binary search, because a schedule may have missed millions.
 */
export function lastOccurrence(next: NextOccurrence, firstMs: number, untilMs: number): number {
  if ((next(firstMs) ?? Infinity) > untilMs) return firstMs;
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
