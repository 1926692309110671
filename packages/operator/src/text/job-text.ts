import { formatDuration } from "./quantity.ts";

interface Process {
  readonly host?: string;
  readonly pid?: number;
}

type JobTimes = Readonly<Partial<Record<"addedAtMs" | "dueAtMs" | "startedAtMs" | "endedAtMs", number | undefined>>>;

interface Sleep {
  readonly name: string;
  readonly untilMs: number;
}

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
    | { readonly kind: keyof typeof BLOCKING_REASONS; readonly untilMs?: number; readonly id?: string | undefined }
    | undefined;
  readonly sleeps?: readonly Sleep[] | undefined;
  readonly steps?: readonly { readonly name: string }[] | undefined;
  readonly successor?: JobTimes | undefined;
}

/** Why a schedule does not run, as in `Schedule.heldUp`. */
type HoldUp =
  | { readonly kind: keyof typeof HOLD_UPS }
  | ({ readonly kind: "overlap"; readonly jobId: string } & Pick<ShownJob, "state" | "waitsFor">);

const HOUR_MS = 3_600_000;

/** A job's due time and the end of its sleep are computed at different moments, and may differ by this much. */
const DUE_TOLERANCE_MS = 1_000;

const BLOCKING_REASONS = {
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

const HOLD_UPS = {
  paused: BLOCKING_REASONS.paused,
  noWorker: BLOCKING_REASONS.noWorker,
  wrongClock: "a wrong clock has moved it into the future; define it again",
  overdue: "no process adds its jobs, or the store is full",
};

/**
 * Returns `host:pid` of the process in which a lock holder or a worker runs. The text is not escaped for a terminal.
 */
export function processText({ host, pid }: Process): string {
  return host === undefined ? "-" : `${host}:${pid}`;
}

/** Formats the time at which the job ended, is due or started, whichever it has, relative to now. */
export function jobTimeText(job: JobTimes, wallMs: number, format = durationText): string {
  const atMs = job.endedAtMs ?? job.dueAtMs ?? job.startedAtMs;
  return atMs ? relativeText(atMs - wallMs, format) : "-";
}

/** Counts in days from two days on, because sleeps and schedules often span weeks. */
function durationText(durationMs: number): string {
  const hours = Math.round(durationMs / HOUR_MS);
  return hours < 48 ? formatDuration(durationMs) : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

function relativeText(aheadMs: number, format = durationText): string {
  return aheadMs > 0 ? `in ${format(aheadMs)}` : `${format(-aheadMs)} ago`;
}

function blockingReasonText({ kind, untilMs, id }: NonNullable<ShownJob["waitsFor"]>, wallMs: number): string {
  if (untilMs !== undefined) return `${BLOCKING_REASONS[kind]} ${relativeText(untilMs - wallMs)}`;
  return id === undefined ? BLOCKING_REASONS[kind] : `${BLOCKING_REASONS[kind]}: ${id}`;
}

function reasonText({ waitsFor, sleeps }: ShownJob, wallMs: number): string | undefined {
  if (waitsFor?.kind !== "snooze") return waitsFor && blockingReasonText(waitsFor, wallMs);
  const wait = sleeps?.[0] === undefined ? "snooze" : `sleep "${sleeps[0].name}"`;
  return `its ${wait} ends ${relativeText((waitsFor.untilMs ?? wallMs) - wallMs)}`;
}

/** Returns the job's first sleep, unless the retry of a step is due before it. */
export function nextSleep({ waitsFor, sleeps: [first] = [], dueAtMs = Infinity }: ShownJob): Sleep | undefined {
  if (first === undefined || waitsFor?.kind === "backoff") return undefined;
  // In a paused queue, `waitsFor` names the pause, so only the times show a backoff.
  return waitsFor?.kind === "paused" && dueAtMs + DUE_TOLERANCE_MS < first.untilMs ? undefined : first;
}

/** Says what a delayed job waits for, such as `backoff` or `sleep "trial"`. The text is not escaped for a terminal. */
export function waitText({ waitsFor, sleeps }: Pick<ShownJob, "waitsFor" | "sleeps">): string {
  if (sleeps === undefined) return waitsFor?.kind ?? "-";
  const names = sleeps.map(({ name }) => `"${name}"`).join(", ");
  return `${waitsFor?.kind === "backoff" ? "backoff, " : ""}sleep ${names}`;
}

/** Names a sleep and its end. The text is not escaped for a terminal. */
export function sleepText({ name, untilMs }: Sleep, wallMs: number, dateText: (atMs: number) => string): string {
  return `sleep "${name}" until ${dateText(untilMs)} (${relativeText(untilMs - wallMs)})`;
}

/** Says how long ago a schedule has last run. */
export function lastRunText(
  lastRun: { readonly atMs: number } | undefined,
  wallMs: number,
  format = durationText,
): string {
  return lastRun === undefined ? "-" : relativeText(lastRun.atMs - wallMs, format);
}

/** Says why a schedule does not run. The text is not escaped for a terminal. */
export function holdUpText(heldUp: HoldUp, wallMs: number): string {
  if (heldUp.kind !== "overlap") return HOLD_UPS[heldUp.kind];
  const { jobId, state, waitsFor } = heldUp;
  return `its last job ${jobId} is still ${state}${waitsFor ? `; ${blockingReasonText(waitsFor, wallMs)}` : ""}`;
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
    because: reasonText(job, wallMs),
    sleeps: job.sleeps?.map(({ name, untilMs }) => `"${name}" until ${time(untilMs)}`).join(", "),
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
    successor: job.successor && `runs after this job; added ${time(job.successor.addedAtMs) ?? "earlier"}`,
  };
  return Object.entries(facts).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
}
