import type { JobInfo, JobState, Queue } from "@aspenjs/coordination";
import { errorText } from "@aspenjs/queue/internal";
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

/** A job's due time and the end of its sleep are computed at different moments, and may differ by this much. */
const DUE_TOLERANCE_MS = 1_000;

export const JOB_STATUSES: readonly JobStatus[] = [...new Set(Object.values(STATUSES))];

export function statesOf(status: string): JobState[] {
  return (Object.keys(STATUSES) as JobState[]).filter((state) => STATUSES[state] === status);
}

/** Rejects an action that Aspen does not support. bull-board responds with `statusCode`, and shows the message. */
export function rejectUnsupported(action: string): Promise<never> {
  return Promise.reject(Object.assign(new AspenError("unsupported", `Aspen cannot ${action}`), { statusCode: 405 }));
}

async function expectDone(action: Promise<boolean>): Promise<void> {
  if (await action) return;
  throw Object.assign(new AspenError("conflict", "the job has changed its state meanwhile"), { statusCode: 409 });
}

/** Returns the name of the job's first sleep, unless the retry of a step is due before it. */
export function nextSleepOf({
  waitsFor,
  sleeps: [first] = [],
  dueAtMs = Infinity,
}: JobInfo<unknown, unknown>): string | undefined {
  // In a paused queue, `waitsFor` names the pause, so only the times show a backoff.
  const isRetryFirst =
    waitsFor?.kind === "paused" ? dueAtMs + DUE_TOLERANCE_MS < (first?.untilMs ?? 0) : waitsFor?.kind === "backoff";
  return isRetryFirst ? undefined : first?.name;
}

/** The board has no state for cancelled or sleeping jobs, so their titles tell them from the others of their tab. */
function titleOf(queueName: string, { state, sleeps }: JobInfo<unknown, unknown>): string {
  if (sleeps !== undefined) return `${queueName} (sleep ${sleeps.map(({ name }) => `"${name}"`).join(", ")})`;
  return state === "cancelled" ? `${queueName} (cancelled)` : queueName;
}

export function boardJob(queue: Queue<unknown>, info: JobInfo<unknown, unknown>): QueueJob {
  const { id, state, error, priority, group, addedAtMs, dueAtMs, endedAtMs: failedAtMs = 0 } = info;
  const delay = state === "delayed" && dueAtMs !== undefined ? dueAtMs - addedAtMs : 0;
  const opts = { delay, priority, ...(group === undefined ? {} : { group: { id: group } }) };
  const sleep = nextSleepOf(info);
  return {
    opts,
    getState: async () => STATUSES[state],
    // The board's request does not say which wait the operator has seen, so a second click could end a later sleep.
    promote: () =>
      sleep === undefined
        ? expectDone(queue.wake(id))
        : rejectUnsupported(`promote a job in the sleep "${sleep}"; name the sleep with aspen queue wake --sleep`),
    retry: () =>
      state === "dead"
        ? expectDone(queue.dead.retry(id, { failedAtMs }))
        : rejectUnsupported(`retry a ${state} job; duplicate it instead`),
    remove: () => {
      if (state === "completed" || state === "cancelled") {
        return rejectUnsupported(`remove a single ${state} job; clean all instead`);
      }
      return expectDone(state === "dead" ? queue.dead.remove(id) : queue.remove(id));
    },
    // Changing a job's data is rejected explicitly, because bull-board reports success if this method is missing.
    updateData: () => rejectUnsupported("change the data of a job; duplicate it instead"),
    toJSON: () => ({
      id,
      name: titleOf(queue.name, info),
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
