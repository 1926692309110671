/** The adapter of the cron library. It takes dates, which are made from the given times and never from a clock. */
import { AspenError } from "@aspenjs/runtime";
import type { Cron } from "croner";
import { messageOf } from "../problems.ts";
import { assertCronTexts } from "./definition.ts";
import { withSkippedTimes, type NextOccurrence } from "./skipped-times.ts";
import type { ScheduleHeader } from "./stored-schedule.ts";

export type { NextOccurrence };

/** What `loadCron` of the platform returns. */
export type CronLibrary = typeof Cron;

/** @throws AspenError `invalid_request` */
export function occurrencesOf(
  Library: CronLibrary,
  { cron, timeZone, everyMs }: Pick<ScheduleHeader, "cron" | "timeZone" | "everyMs">,
): NextOccurrence {
  if (everyMs !== undefined) return (afterMs) => (Math.floor(afterMs / everyMs) + 1) * everyMs;
  assertCronTexts(cron, timeZone);
  try {
    // As in crontab, a list of times such as `0 2,14 * * *` is neither skipped nor repeated for daylight saving time.
    // `sloppyRanges` allows steps such as `0/5`, which other schedulers for Node.js accept.
    const pattern = new Library(cron, { timezone: timeZone, fixedTimeRule: "no-wildcard", sloppyRanges: true });
    const inZone: NextOccurrence = (afterMs) => pattern.nextRun(new Date(afterMs))?.getTime();
    const hasFixedTimes = !/[*/]/.test(cron.trim().split(/\s+/).slice(0, -3).slice(0, 3).join(""));
    const onWall = new Library(cron, { timezone: "UTC", sloppyRanges: true });
    const next =
      timeZone === "UTC" || !hasFixedTimes
        ? inZone
        : withSkippedTimes(inZone, (wallMs) => onWall.nextRun(new Date(wallMs))?.getTime(), timeZone);
    // The time zone is checked when it is first used.
    next(0);
    return next;
  } catch (cause) {
    throw new AspenError("invalid_request", `the cron expression or its time zone is not valid: ${messageOf(cause)}`, {
      cause,
    });
  }
}

/** The last occurrence up to `untilMs`, by a binary search: a schedule may have missed millions. */
export function lastOccurrence(next: NextOccurrence, firstMs: number, untilMs: number): number {
  let [lastMs, highMs] = [firstMs, untilMs];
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
