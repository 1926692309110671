/**
 * Reads the fields of a job's header that earlier releases have written differently. Every release copies the fields
 * that it does not know when it rewrites a header, so such a field can be out of date.
 */
import type { JobError } from "../job-info.ts";
import type { JobHeader } from "../stored-job.ts";

/**
 * Returns the job's last error. The detailed `reason` is used only if it matches the message in `error`, because
 * release 0.3.0 writes only `error` and leaves an older `reason` in place.
 */
export function errorOf({ error, reason }: JobHeader): JobError | undefined {
  if (error === undefined) return undefined;
  return reason !== undefined && error.startsWith(reason.message.slice(0, -1))
    ? reason
    : { name: "Error", message: error };
}

/** Returns the stored number of crashes. Release 0.4.0 stores no count, but writes `trial` after the first crash. */
export function storedCrashCount({ crashes, trial }: JobHeader): number {
  return crashes ?? Number(trial !== undefined);
}
