/**
 * The times of a cron expression in a time zone, as the library `croner` computes them. They follow from the given
 * times, and never from a clock. Schedules are stored as text and run by every release, so an expression must keep its
 * meaning.
 */
import { AspenError } from "@aspenjs/runtime";
import { Cron, CronDate, CronPattern, type CronField } from "croner";

/** Returns the first occurrence after a time, or `undefined` if there is none. Times are milliseconds since 1970. */
export type NextOccurrence = (afterMs: number) => number | undefined;

/**
 * As in crontab, fixed times of day such as `0 2,14 * * *` occur once whatever the clocks do: a skipped one at the end
 * of the gap, and a repeated one only the first time. `sloppyRanges` allows steps such as `0/5`, which other schedulers
 * for Node.js accept.
 */
const SYNTAX = { fixedTimeRule: "no-wildcard", sloppyRanges: true } as const;

/** The name of each field in an error message, and the values that the field accepts. */
const FIELDS: Readonly<Record<CronField, readonly [name: string, values: string]>> = {
  second: ["second", "0 to 59"],
  minute: ["minute", "0 to 59"],
  hour: ["hour", "0 to 23"],
  day: ["day of the month", "1 to 31"],
  month: ["month", "1 to 12, or jan to dec"],
  dayOfWeek: ["day of the week", "0 to 7, or sun to sat"],
  year: ["year", "1 to 9999"],
};

/** @throws AspenError `invalid_request` */
export function cronTimes(cron: string, timeZone: string): NextOccurrence {
  assertExpression(cron);
  // An offset needs no data about time zones, which take milliseconds to load.
  const inUtc = timesOf(new Cron(cron, { ...SYNTAX, utcOffset: 0 }));
  if (timeZone === "UTC") return inUtc;
  assertTimeZone(timeZone);
  const inZone = timesOf(new Cron(cron, { ...SYNTAX, timezone: timeZone }));
  return new CronPattern(cron, timeZone, SYNTAX).isFixedTime ? withSkippedDays(inZone, inUtc, timeZone) : inZone;
}

function timesOf(cron: Cron): NextOccurrence {
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime();
}

/**
 * Corrects a fault of croner. It drops a skipped time of day if the gap ends on the next day, as in Greenland, where
 * the clocks go from 23:00 to midnight. Such a time occurs when that next day begins.
 *
 * Wall time is what the clocks of the zone show, counted as if it were UTC. `onWall` finds occurrences in wall time.
 */
function withSkippedDays(inZone: NextOccurrence, onWall: NextOccurrence, timeZone: string): NextOccurrence {
  return (afterMs) => {
    const { year, month, day, hour, minute, second } = new CronDate(new Date(afterMs), timeZone);
    let wallMs = onWall(Date.UTC(year, month, day, hour, minute, second));
    for (; wallMs !== undefined; wallMs = onWall(wallMs)) {
      const wall = new Date(wallMs);
      // `CronDate` reads a text without an offset as a time in the zone, and moves a skipped time past its gap.
      const found = new CronDate(wall.toISOString().replace("Z", ""), timeZone);
      // After the clocks were set back, a later wall time may have occurred already.
      if (found.getTime() <= afterMs) continue;
      if (found.day === wall.getUTCDate()) return inZone(afterMs);
      const midnights = new Cron("@midnight", { timezone: timeZone });
      return midnights.previousRuns(1, new Date(found.getTime() + 1))[0]?.getTime();
    }
    return undefined;
  };
}

function assertExpression(cron: string): void {
  const outcome = Cron.validate(cron, SYNTAX);
  if (outcome.valid) return;
  const { field, value, message } = outcome;
  if (field === undefined) {
    throw invalidCron(`"${cron}" must have 5, 6 or 7 fields with spaces between them, or be a name such as @daily`);
  }
  const [name, values] = FIELDS[field];
  throw invalidCron(`the ${name} "${value}" must be made of the values ${values} (${message})`);
}

function assertTimeZone(timeZone: string): void {
  if (Cron.validate("@daily", { timezone: timeZone }).valid) return;
  throw invalidCron(`"${timeZone}" is not the name of a time zone, such as America/New_York`);
}

function invalidCron(problem: string): AspenError {
  return new AspenError("invalid_request", `the cron expression or its time zone is not valid: ${problem}`);
}
