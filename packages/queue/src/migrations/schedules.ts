/** Reads the fields of a stored schedule that earlier releases have written differently. */
import type { Schedule } from "../queue.ts";
import type { ScheduleHeader } from "../schedules/stored-schedule.ts";
import type { JobHeader } from "../stored-job.ts";

/**
 * Returns the last run of a schedule. Releases up to 0.5.0 copy `record` unchanged when they add jobs, so it is out of date
 * if its `last` differs from the header's. Releases up to 0.7.0 may store no job id in it.
 * @param live the schedule's job that has not ended, for `overlap: false`. It is the better source, because releases up to
 * 0.5.0 do not store which occurrences they left out.
 */
export function lastRunOf(
  { last, record, job }: ScheduleHeader,
  live?: { readonly id: string; readonly header: JobHeader },
): Schedule["lastRun"] {
  if (live?.header.scheduledAt !== undefined) {
    return { atMs: live.header.scheduledAt, jobId: live.header.publicId ?? live.id };
  }
  if (record?.last === last) return record.run;
  return last === 0 ? undefined : { atMs: last, ...(job.id !== undefined && { jobId: job.id }) };
}
