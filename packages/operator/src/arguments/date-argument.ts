import { UsageError } from "../usage-error.ts";

/**
 * Parses a date and time into milliseconds since 1970. The text must have a time zone, so that a script means the same
 * on every machine.
 */
export function parseDate(text: string): number {
  const day = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)$/.exec(text)?.[1];
  const epochMs = Date.parse(text.replace(" ", "T"));
  const hasUsualYear = !(epochMs < 0 || epochMs >= Date.UTC(10_000));
  // The day is formatted again and compared, because `Date` would silently turn February 30 into a day in March.
  if (day !== undefined && hasUsualYear && !Number.isNaN(epochMs) && new Date(day).toISOString().startsWith(day)) {
    return epochMs;
  }
  throw new UsageError(`"${text}" is not a date with a time zone, such as 2030-01-31T09:00Z or 2030-01-31T10:00+01:00`);
}
