import { formatDuration } from "./quantity.ts";

interface Process {
  readonly host?: string;
  readonly pid?: number;
}

type JobTimes = Readonly<Record<"addedAtMs" | "dueAtMs" | "startedAtMs" | "endedAtMs", number | undefined>>;

/** The parts of `JobInfo` that fit on a line. */
interface ShownJob extends JobTimes {
  readonly id: string;
  readonly state: string;
  readonly attempts: number;
  readonly priority: number;
  readonly group: string | undefined;
  readonly progress: unknown;
  readonly worker: string | undefined;
}

/** Where a holder or a worker runs. Not escaped. */
export function processText({ host, pid }: Process): string {
  return host === undefined ? "-" : `${host}:${pid}`;
}

/** When the job has ended, is due or has started, whichever its state has. */
export function jobTimeText(job: JobTimes, wallMs: number, format = formatDuration): string {
  const atMs = job.endedAtMs ?? job.dueAtMs ?? job.startedAtMs;
  return atMs ? relativeText(atMs - wallMs, format) : "-";
}

function relativeText(aheadMs: number, format = formatDuration): string {
  return aheadMs > 0 ? `in ${format(aheadMs)}` : `${format(-aheadMs)} ago`;
}

/** Names and values of what is known of a job. Not escaped. */
export function jobFacts(
  job: ShownJob,
  workers: readonly (Process & { readonly id: string; readonly label: string })[],
  wallMs: number,
  dateText: (atMs: number) => string,
): readonly (readonly [string, string])[] {
  const time = (atMs = 0) => (atMs === 0 ? undefined : `${dateText(atMs)} (${relativeText(atMs - wallMs)})`);
  const worker = workers.find(({ id }) => id === job.worker);
  const facts = {
    id: job.id,
    state: job.state,
    attempts: job.attempts,
    priority: job.priority || undefined,
    group: job.group,
    added: time(job.addedAtMs),
    due: time(job.dueAtMs),
    started: time(job.startedAtMs),
    ended: time(job.endedAtMs),
    worker: worker?.label ?? job.worker,
    process: worker && processText(worker),
    progress: JSON.stringify(job.progress),
  };
  return Object.entries(facts).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
}
