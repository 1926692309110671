/**
 * What the queue model knows of a job. The model counts attempts and delays itself, and does not trust the stored job.
 */
import type { AddOptions } from "@aspenjs/coordination";
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import { textOf } from "../../ledger.ts";

export const ATTEMPTS = 2;
export const HUGE_STEP = "huge";
export const SLEEP_PREFIX = "sleep-";
/** The sleeps that only a wake may end. A job is suspended in its worker during the first, and is queued for the second. */
export const LONG_SLEEPS_MS = [59_000, 3_600_000];
export const RATE = { limit: 40, perMs: 1_000, burst: 2 };
export const SNOOZE_MS = { briefly: 150, "until woken": 3_600_000 };

/** The payload of a job, which is the script that tells its handler how to behave. */
export interface Job {
  readonly number: number;
  /** The number of attempts in which the handler throws. With `"fatal"`, it calls `fail` instead. */
  readonly failures: number | "fatal";
  readonly steps: readonly string[];
  /** The lengths of the sleeps that the handler awaits together, after its steps. */
  readonly sleepsMs: readonly number[];
  readonly snoozes: keyof typeof SNOOZE_MS | "never";
  /**
   * How the handler uses `context.tx`. Reads may cause a conflict, after which the handler runs again. A read inside a
   * step must be refused.
   */
  readonly tx: "unused" | "writes" | "reads" | "debounces" | "reads in a step";
  /** Whether the job's last step has a result for which the store never has room. */
  readonly hasHugeStep: boolean;
  /** Whether the job's first attempt outlasts the worker's timeout and ignores the abort signal. */
  readonly isSlow: boolean;
  readonly options: Omit<AddOptions, "runAt" | "signal">;
}

/** `waiting` includes delayed jobs, and those that wait for their group. `active` includes suspended jobs. */
export type State = "waiting" | "active" | "completed" | "cancelled" | "dead" | "gone";

/** One call of a job's handler. It uses its `number` as its result, its written effect and the result of its steps. */
export interface Run {
  readonly number: number;
  readonly life: Life;
  readonly claim: Claim;
  readonly attempt: number;
  end?: "returned" | "threw" | "gave up" | "snoozed" | "asleep";
}

/** One worker's right to a job. It outlasts the worker's lease, until another worker claims the job. */
export interface Claim {
  readonly worker: string;
  readonly revision: Revision;
  readonly attemptMin: number;
  attemptMax: number;
  lastRun?: Run;
  isTimedOut?: boolean;
  hasLostLease?: boolean;
  /**
   * The state of the job's suspension, until its handler resumes. Only the worker's own deletion of the record makes it
   * `ended`, so it stays `stored` if the job is removed, rescued or queued.
   */
  suspension?: "stored" | "ended";
}

export class Life {
  readonly job: Job;
  readonly name: string;
  /** The job's id. A generated id is unknown until `add` returns it or a handler receives it. */
  id: string | undefined;
  readonly claims: Claim[] = [];
  claim: Claim | undefined;
  readonly steps = new Map<string, Run>();
  /** When a handler has first reached the job's sleeps, in the simulation's time. */
  asleepSince: { readonly atMs: number; readonly revision: Revision } | undefined;
  /** Whether a wake has reached the job's long sleep. The model then stops repeating it, so that its loss shows. */
  isSleepWoken = false;
  /** The lengths of the sleeps that a wake has marked. No other may end early (QW5). */
  readonly markedSleepsMs = new Set<number>();
  usedAttempts = 0;
  /** How often the job was taken back from a worker that had lost its lease, since `usedAttempts` was last set. */
  crashCount = 0;
  hasSnoozed = false;
  /** When the job may start, in log time, and the revision at which it was added. Only `wake` lets it start earlier. */
  due = { atMs: 0, sinceRevision: 0 };
  /** Whether `wake` was called (`given`) or also answered (`told`). A job that snoozes until woken then goes on. */
  approval: "given" | "told" | undefined;
  end: { readonly revision: Revision; readonly atMs: number; readonly run: Run | undefined } | undefined;
  readonly #states: { readonly revision: Revision; readonly state: State; readonly isSuspended: boolean }[] = [];

  constructor(job: Job) {
    this.job = job;
    this.name = `job ${job.number}`;
    this.id = job.options.id;
  }

  get state(): State {
    return this.stateAt(Infinity);
  }

  get hasStarted(): boolean {
    return this.claims.some(({ lastRun }) => lastRun !== undefined);
  }

  stateAt(revision: Revision): State {
    return this.#states.findLast((change) => change.revision <= revision)?.state ?? "gone";
  }

  /** Returns the state that calls must see, for which a suspended job is delayed (QW7). */
  shownAt(revision: Revision): State {
    const { state = "gone", isSuspended } = this.#states.findLast((change) => change.revision <= revision) ?? {};
    return isSuspended ? "waiting" : state;
  }

  enter(state: State, revision: Revision): void {
    this.#states.push({ state, revision, isSuspended: state === "active" && this.claim?.suspension === "stored" });
  }
}

export function isLive(state: State): boolean {
  return state === "waiting" || state === "active";
}

export function sleepName({ number }: Job, delayMs: number): string {
  return `${SLEEP_PREFIX}${delayMs}-of-${number}`;
}

/** Returns the name of the job's sleep that needs a wake, if it has one. */
export function longSleepOf(job: Job): string | undefined {
  const delayMs = job.sleepsMs.find((each) => LONG_SLEEPS_MS.includes(each));
  return delayMs === undefined ? undefined : sleepName(job, delayMs);
}

export function jobOf(entry: KeyValueEntry): Job {
  return JSON.parse(textOf(entry).split("\n")[1] ?? "") as Job;
}
