import { AspenError } from "@aspenjs/runtime";
import { assertOneOf, assertOptions, wholeMs } from "@aspenjs/store-kit/internal/primitives";
import type { QueueParts } from "../queue-parts.ts";
import type { IntervalOptions, ScheduleOptions } from "../queue.ts";
import type { Stored } from "../stored-job.ts";
import type { ScheduleHeader } from "./stored-schedule.ts";

const OPTIONS = [
  "cron",
  "everyMs",
  "overlap",
  "timeZone",
  "missed",
  "priority",
  "group",
  "attempts",
  "backoff",
  "deadlineMs",
  "signal",
];
/** The largest job of a schedule. It is small because every worker reads all schedules of its queue. */
const JOB_BYTES_MAX = 32 * 1_024;

export type Definition = Stored<Omit<ScheduleHeader, "next" | "last" | "record">>;

/**
 * Validates the arguments of `schedule` and copies them, so that the caller may change its objects while the call
 * waits.
 */
export function definitionOf<Job>(
  parts: QueueParts<Job>,
  id: string,
  options: Partial<ScheduleOptions & IntervalOptions>,
  job: Job,
): Definition {
  assertOptions(options, OPTIONS);
  const { cron = "", everyMs: givenMs, timeZone = "UTC", overlap = true, ...others } = options ?? {};
  const { missed = overlap && givenMs === undefined ? "all" : "last", ...jobOptions } = others;
  const everyMs = givenMs === undefined ? undefined : wholeMs("everyMs", givenMs, 1);
  if (everyMs === undefined) assertCronTexts(cron, timeZone);
  else if (cron !== "" || timeZone !== "UTC") {
    throw new AspenError("invalid_request", "everyMs excludes cron and timeZone");
  }
  assertOneOf("missed", missed, ["all", "last", "skip"]);
  assertOneOf("overlap", overlap, [true, false]);
  if (!overlap && missed === "all") {
    const problem = 'with overlap: false, missed: "all" would add only one of the missed jobs';
    throw new AspenError("invalid_request", `${problem}; to run them all, one at a time, use group instead of overlap`);
  }
  const times = everyMs === undefined ? { cron } : { cron: `@every ${everyMs}ms`, everyMs };
  return {
    header: {
      ...times,
      timeZone,
      missed,
      job: parts.settingsOf(overlap ? jobOptions : { ...jobOptions, id: `schedule:${id}` }),
    },
    payload: new Uint8Array(parts.payloadOf(job, JOB_BYTES_MAX)),
  };
}

/**
 * Checks what can be checked of a cron expression and a time zone without the parser, which a page loads later. The
 * parser would take a text with a colon for a single date.
 * @throws AspenError `invalid_request`
 */
export function assertCronTexts(cron: string, timeZone: string): void {
  if (
    typeof cron !== "string" ||
    cron === "" ||
    cron.includes(":") ||
    typeof timeZone !== "string" ||
    timeZone === ""
  ) {
    throw new AspenError(
      "invalid_request",
      'a schedule needs options such as { cron: "0 3 * * *", timeZone: "Europe/Berlin" } or { everyMs: 60_000 }',
    );
  }
}
