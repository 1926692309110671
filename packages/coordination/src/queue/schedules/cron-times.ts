/**
 * The times of a cron expression in a time zone. They follow from the given times, and never from a clock.
 *
 * The search runs on wall time: what the clocks of the zone show, counted as if it were UTC. It assumes that the zone's
 * offset stays as it is, and starts again where the offset changes before the time that it has found. As in crontab,
 * fixed times of day occur once whatever the clocks do: a skipped one at the end of the gap, and a repeated one only
 * the first time. Other expressions follow the clocks.
 */
import { invalidCron, YEAR_MAX, type CronExpression } from "./cron-expression.ts";

/** Returns the first occurrence after a time, or `undefined` if there is none. Times are milliseconds since 1970. */
export type NextOccurrence = (afterMs: number) => number | undefined;

type OffsetAt = (atMs: number) => number;

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/**
 * How far the search advances before it checks the time zone's offset again. No zone changes it twice within this time.
 */
const STRIDE_MS = 2 * DAY_MS;

/** @throws AspenError `invalid_request` for an unknown time zone */
export function cronTimes(expression: CronExpression, timeZone: string): NextOccurrence {
  const offsetMsAt = offsetsOf(timeZone);
  return (givenMs) => {
    let afterMs = givenMs;
    let offsetMs = offsetMsAt(afterMs);
    for (;;) {
      const foundMs = nextOnWall(expression, afterMs + offsetMs) - offsetMs;
      const untilMs = Math.min(foundMs, afterMs + STRIDE_MS);
      const laterOffsetMs = offsetMsAt(untilMs);
      if (laterOffsetMs !== offsetMs) {
        const changeMs = firstWithOffset(offsetMsAt, laterOffsetMs, afterMs, untilMs);
        const isSkipped = foundMs + offsetMs < changeMs + laterOffsetMs;
        if (isSkipped && expression.hasFixedTimes) return changeMs;
        afterMs = changeMs - 1;
        offsetMs = laterOffsetMs;
      } else if (foundMs === Infinity) {
        return undefined;
      } else if (foundMs > untilMs) {
        // The search jumps to shortly before the occurrence, because changes of the offset on the way move it by at
        // most a day.
        afterMs = foundMs - STRIDE_MS;
        offsetMs = offsetMsAt(afterMs);
      } else if (expression.hasFixedTimes && isRepeated(offsetMsAt, foundMs)) {
        afterMs = foundMs;
      } else {
        return foundMs;
      }
    }
  };
}

/**
 * Returns the next matching time as the zone's clocks show it, treating that time as UTC, or `Infinity` if there is
 * none.
 */
function nextOnWall(expression: CronExpression, afterMs: number): number {
  const time = new Date((Math.floor(afterMs / SECOND_MS) + 1) * SECOND_MS);
  while (time.getUTCFullYear() <= YEAR_MAX) {
    const year = time.getUTCFullYear();
    const month = time.getUTCMonth();
    const day = time.getUTCDate();
    const monthLength = (Date.UTC(year, month + 1) - Date.UTC(year, month)) / DAY_MS;
    if (!expression.hasYear(year)) time.setTime(Date.UTC(year + 1, 0));
    else if (!expression.hasMonth(month + 1)) time.setTime(Date.UTC(year, month + 1));
    else if (!expression.hasDay({ day, weekday: time.getUTCDay(), monthLength })) time.setUTCHours(24, 0, 0);
    else if (!expression.hasHour(time.getUTCHours())) time.setUTCMinutes(60, 0);
    else if (!expression.hasMinute(time.getUTCMinutes())) time.setUTCSeconds(60);
    else if (!expression.hasSecond(time.getUTCSeconds())) time.setTime(time.getTime() + SECOND_MS);
    else return time.getTime();
  }
  return Infinity;
}

/** Whether the clocks were set back, and have shown this time before. */
function isRepeated(offsetMsAt: OffsetAt, atMs: number): boolean {
  const earlierOffsetMs = offsetMsAt(atMs - DAY_MS);
  const setBackMs = earlierOffsetMs - offsetMsAt(atMs);
  return setBackMs > 0 && offsetMsAt(atMs - setBackMs) === earlierOffsetMs;
}

/** A binary search for the moment at which the offset changes. */
function firstWithOffset(offsetMsAt: OffsetAt, offsetMs: number, afterMs: number, untilMs: number): number {
  let lowMs = afterMs;
  let highMs = untilMs;
  while (highMs - lowMs > 1) {
    const middleMs = Math.floor((lowMs + highMs) / 2);
    if (offsetMsAt(middleMs) === offsetMs) highMs = middleMs;
    else lowMs = middleMs;
  }
  return highMs;
}

function offsetsOf(timeZone: string): OffsetAt {
  if (timeZone === "UTC") return () => 0;
  try {
    const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
    return (atMs) => {
      const [, sign = "+", hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
      return (sign === "-" ? -MINUTE_MS : MINUTE_MS) * (60 * Number(hours) + Number(minutes));
    };
  } catch (cause) {
    throw invalidCron(`"${timeZone}" is not the name of a time zone, such as America/New_York`, cause);
  }
}
