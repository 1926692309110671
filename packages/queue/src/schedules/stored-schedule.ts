import { AspenError } from "@aspenjs/runtime";
import type { JobSettings } from "../queue-parts.ts";
import type { Schedule } from "../queue.ts";
import { splitValue } from "../read-job.ts";
import type { Stored } from "../stored-job.ts";

/**
 * The stored state of a schedule. Other releases read it, so a field must never change its meaning. Times are
 * milliseconds since 1970.
 */
export interface ScheduleHeader {
  /** The cron expression, or the result of `cronOfInterval` if `everyMs` is set. */
  readonly cron: string;
  readonly everyMs?: number;
  readonly timeZone: string;
  readonly missed: "all" | "last" | "skip";
  readonly job: JobSettings;
  /** The first occurrence that has no job yet; `null` if there is none. */
  readonly next: number | null;
  /** The last occurrence that has got its job, or was left out for `overlap: false`; or 0. */
  readonly last: number;
  /** The last run, and the value that `last` had when this was written. Read it with `lastRunOf`. */
  readonly record?: { readonly last: number; readonly run: Schedule["lastRun"] } | undefined;
}

/** Decodes a stored schedule, or returns `undefined` if the value is not one. */
export function scheduleOf(value: Uint8Array): Stored<ScheduleHeader> | undefined {
  const stored = splitValue(value);
  return typeof stored?.header["cron"] === "string" ? (stored as unknown as Stored<ScheduleHeader>) : undefined;
}

export function noScheduleError(key: string): AspenError {
  const message = `the key "${key}" does not hold a schedule; delete it, which loses its value`;
  return new AspenError("unsupported", message, { details: { key } });
}
