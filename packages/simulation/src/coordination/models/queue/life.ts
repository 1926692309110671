/** What the model knows of a job. It counts attempts and delays itself, and does not trust the stored header. */
import type { KeyValueEntry, Revision } from "@aspenjs/api";
import type { AddOptions } from "@aspenjs/coordination";
import { textOf } from "../../ledger.ts";

export const ATTEMPTS = 2;
export const HUGE_STEP = "huge";
export const RATE = { limit: 40, perMs: 1_000, burst: 2 };
export const SNOOZE_MS = { briefly: 150, "until woken": 3_600_000 };

/** The script of its handler. */
export interface Job {
  readonly number: number;
  /** It throws in this many attempts, or calls `fail`. */
  readonly failures: number | "fatal";
  readonly steps: readonly string[];
  readonly snoozes: keyof typeof SNOOZE_MS | "never";
  /** A transaction that reads may have a conflict, after which the handler runs again. A read in a step must be refused. */
  readonly tx: "unused" | "writes" | "reads" | "reads in a step";
  /** Its last step has a result for which the store has no room, however long it waits. */
  readonly hasHugeStep: boolean;
  /** Its first attempt outlasts a timeout, and ignores the signal. */
  readonly isSlow: boolean;
  readonly options: AddOptions;
}

/** `waiting` includes delayed jobs, and those that wait for their group. */
export type State = "waiting" | "active" | "completed" | "cancelled" | "dead" | "gone";

/** One call of a handler. Its number is its result, its effect and the result of its steps. */
export interface Run {
  readonly number: number;
  readonly life: Life;
  readonly claim: Claim;
  readonly attempt: number;
  end?: "returned" | "threw" | "gave up" | "snoozed";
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
}

export class Life {
  readonly job: Job;
  readonly name: string;
  /** Unknown for a generated id, until `add` or a handler tells it. */
  id: string | undefined;
  readonly claims: Claim[] = [];
  claim: Claim | undefined;
  readonly steps = new Map<string, Run>();
  usedAttempts = 0;
  /** How often it was returned from a worker without a lease since `usedAttempts` was known. */
  crashCount = 0;
  hasSnoozed = false;
  /** In log time. Only `wake` lets it start earlier. */
  due = { atMs: 0, sinceRevision: 0 };
  /** A job that snoozes until it is woken goes on once this is set. */
  approval: "given" | "told" | undefined;
  end: { readonly revision: Revision; readonly atMs: number; readonly run: Run | undefined } | undefined;
  readonly #states: { readonly revision: Revision; readonly state: State }[] = [];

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

  enter(state: State, revision: Revision): void {
    this.#states.push({ state, revision });
  }
}

export function isLive(state: State): boolean {
  return state === "waiting" || state === "active";
}

export function jobOf(entry: KeyValueEntry): Job {
  return JSON.parse(textOf(entry).split("\n")[1] ?? "") as Job;
}
