import type { JobInfo, JobState, Queue } from "@aspenjs/coordination";
import { errorText } from "@aspenjs/coordination/internal";
import { AspenError } from "@aspenjs/runtime";
import type { JobStatus, QueueJob } from "@bull-board/api/typings/app";

/**
 * Maps Aspen's job states to bull-board's tabs. Cancelled jobs show as completed, because bull-board has no tab for
 * them, and among the failed jobs they would break "Retry all".
 */
const STATUSES: Readonly<Record<JobState, JobStatus>> = {
  active: "active",
  waiting: "waiting",
  completed: "completed",
  dead: "failed",
  cancelled: "completed",
  delayed: "delayed",
};

export const JOB_STATUSES: readonly JobStatus[] = [...new Set(Object.values(STATUSES))];

export function statesOf(status: string): JobState[] {
  return (Object.keys(STATUSES) as JobState[]).filter((state) => STATUSES[state] === status);
}

/** Rejects an action that Aspen does not support. bull-board answers with `statusCode`, and shows the message. */
export function refuse(action: string): Promise<never> {
  return Promise.reject(Object.assign(new AspenError("unsupported", `Aspen cannot ${action}`), { statusCode: 405 }));
}

async function expectDone(action: Promise<boolean>): Promise<void> {
  if (await action) return;
  throw Object.assign(new AspenError("conflict", "the job has changed its state meanwhile"), { statusCode: 409 });
}

export function boardJob(queue: Queue<unknown>, info: JobInfo<unknown, unknown>): QueueJob {
  const { id, state, error, priority, group, addedAtMs, dueAtMs, endedAtMs: failedAtMs = 0 } = info;
  const delay = state === "delayed" && dueAtMs !== undefined ? dueAtMs - addedAtMs : 0;
  const opts = { delay, priority, ...(group === undefined ? {} : { group: { id: group } }) };
  return {
    opts,
    getState: async () => STATUSES[state],
    promote: () => expectDone(queue.wake(id)),
    retry: () =>
      state === "dead"
        ? expectDone(queue.dead.retry(id, { failedAtMs }))
        : refuse(`retry a ${state} job; duplicate it instead`),
    remove: () => {
      if (state === "completed" || state === "cancelled") {
        return refuse(`remove a single ${state} job; clean all instead`);
      }
      return expectDone(state === "dead" ? queue.dead.remove(id) : queue.remove(id));
    },
    // Changing a job's data is refused explicitly, because bull-board reports success if this method is missing.
    updateData: () => refuse("change the data of a job; duplicate it instead"),
    toJSON: () => ({
      id,
      name: state === "cancelled" ? `${queue.name} (cancelled)` : queue.name,
      data: info.job,
      opts,
      delay,
      priority,
      progress: info.progress ?? 0,
      attemptsMade: info.attempts,
      timestamp: addedAtMs,
      processedOn: info.startedAtMs ?? null,
      processedBy: info.worker ?? null,
      finishedOn: info.endedAtMs ?? null,
      returnvalue: info.result,
      failedReason: error?.message ?? "",
      stacktrace: error === undefined ? [] : [errorText(error)],
    }),
  };
}
