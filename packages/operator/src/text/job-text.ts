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
  readonly waitsFor?:
    | { readonly kind: keyof typeof HINDRANCES; readonly untilMs?: number; readonly id?: string | undefined }
    | undefined;
  readonly steps?: readonly { readonly name: string }[] | undefined;
}

const HINDRANCES = {
  paused: "the queue is paused",
  noWorker: "the queue has no worker",
  busy: "the workers take other jobs first",
  trial: "it was in two crashes, and runs apart from other such jobs",
  delay: "its delay ends",
  backoff: "its backoff ends",
  snooze: "its snooze or sleep ends",
  rateLimit: "the rate limit allows the next start",
  group: "it is behind another job of its group",
};

/**
 * Returns `host:pid` of the process in which a lock holder or a worker runs. The text is not escaped for a terminal.
 */
export function processText({ host, pid }: Process): string {
  return host === undefined ? "-" : `${host}:${pid}`;
}

/** Formats the time at which the job ended, is due or started, whichever it has, relative to now. */
export function jobTimeText(job: JobTimes, wallMs: number, format = formatDuration): string {
  const atMs = job.endedAtMs ?? job.dueAtMs ?? job.startedAtMs;
  return atMs ? relativeText(atMs - wallMs, format) : "-";
}

function relativeText(aheadMs: number, format = formatDuration): string {
  return aheadMs > 0 ? `in ${format(aheadMs)}` : `${format(-aheadMs)} ago`;
}

function hindranceText({ kind, untilMs, id }: NonNullable<ShownJob["waitsFor"]>, wallMs: number): string {
  if (untilMs !== undefined) return `${HINDRANCES[kind]} ${relativeText(untilMs - wallMs)}`;
  return id === undefined ? HINDRANCES[kind] : `${HINDRANCES[kind]}: ${id}`;
}

/** Returns what is known of a job as pairs of a name and a value. The texts are not escaped for a terminal. */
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
    because: job.waitsFor && hindranceText(job.waitsFor, wallMs),
    attempts: job.attempts,
    priority: job.priority || undefined,
    group: job.group,
    added: time(job.addedAtMs),
    due: time(job.dueAtMs),
    started: time(job.startedAtMs),
    ended: time(job.endedAtMs),
    worker: worker?.label ?? job.worker,
    process: worker && processText(worker),
    steps: job.steps?.map(({ name }) => name).join(", "),
    progress: JSON.stringify(job.progress),
  };
  return Object.entries(facts).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
}
