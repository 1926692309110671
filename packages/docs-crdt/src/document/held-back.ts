/** Builds the messages that tell users which changes a replica has not applied yet, and why. */
import { US_PER_MS } from "../entries/entry-check.ts";
import type { Grant } from "../grants/grant.ts";

/** The largest time that a JavaScript `Date` can represent. */
const DATE_MS_MAX = 8.64e15;

/** How many entries there are, and the time of the newest one. */
export interface DatedCount {
  readonly count: number;
  readonly newestUs: number;
}

export function datedCount(timesUs: Iterable<number>): DatedCount {
  let count = 0;
  let newestUs = 0;
  for (const timeUs of timesUs) {
    count += 1;
    newestUs = Math.max(newestUs, timeUs);
  }
  return { count, newestUs };
}

export function changesText(count: number): string {
  return count === 1 ? "1 change" : `${count} changes`;
}

export function waitingHereText({ count, newestUs }: DatedCount): string {
  return (
    `this copy holds back ${changesText(count)} from the future (dated up to ${timeText(newestUs / US_PER_MS)}): ` +
    "its clock is behind, or the author's clock was ahead"
  );
}

export function waitingThereText({ count, newestUs }: DatedCount): string {
  return (
    `the peer holds back ${changesText(count)} from the future (dated up to ${timeText(newestUs / US_PER_MS)}): ` +
    "its clock is behind, or the clock of this copy is ahead"
  );
}

/** Returns a message that says when the last of the grants expired, or `undefined` if one is still valid. */
export function expiryText(grants: readonly Grant[], nowMs: number): string | undefined {
  const endMs = Math.max(...grants.map(({ expiresAtMs }) => expiresAtMs ?? Number.POSITIVE_INFINITY));
  return grants.length > 0 && endMs < nowMs ? `the ticket of this copy expired at ${timeText(endMs)}` : undefined;
}

function timeText(timeMs: number): string {
  // The Swedish locale is used because it formats dates as ISO 8601 does: year, month, day.
  const format = new Intl.DateTimeFormat("sv-SE", { timeZone: "UTC", dateStyle: "short", timeStyle: "medium" });
  return `${format.format(Math.min(timeMs, DATE_MS_MAX))} UTC`;
}
