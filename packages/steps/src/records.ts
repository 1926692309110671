/**
 * The records of a job's journal, which are JSON values below `job-data/ORIGIN/`. They are stored, so a field never
 * changes its meaning. `migrations/journal-entries.ts` says which fields may be missing.
 *
 *     steps/NAME    a step that has succeeded, or a sleep that is over
 *     waits/NAME    a sleep that has begun, or the backoff of a step that will be tried again
 *     notes/ORDER   a step that has failed, the end of a `queue.result`, or another fact that a later run needs
 */
import { type Codec, json } from "@aspenjs/store-kit";
import { withoutSorting } from "@aspenjs/store-kit/internal";
import type { StoredError } from "./errors/stored-error.ts";

export const RECORD_CODEC: Codec<unknown> = /* @__PURE__ */ withoutSorting(/* @__PURE__ */ json<unknown>());

export const STEPS = "steps/";
export const WAITS = "waits/";
export const NOTES = "notes/";

/** The result of one call of `step`, `sleep` or `queue.result`: its value or its error. */
export interface JournalEntry {
  /** The sequence number of this entry in the job's journal, from 1. */
  readonly order?: number;
  /** Whether other calls were pending at the same time. Only then does the order matter to a later run. */
  readonly isParallel?: true | undefined;
  /** Whether the call ran beside no other call, except those that it is nested in and those nested in it (QW15). */
  readonly isSequential?: boolean;
  readonly result?: unknown;
  readonly error?: StoredError;
  /** What the handler has read through `tx` while this and other steps ran. */
  readonly reads?: readonly string[] | undefined;
  readonly isSleep?: true;
  /**
   * For a parallel call: the step in whose function it was made, or `null` if it was made outside of steps. The field
   * is missing if that is unknown.
   */
  readonly parent?: string | null | undefined;
  /** Whether the handler has acted on this note or sleep (QW6). */
  readonly isKept?: boolean;
  /** Marks a step that has had its effect, and whose result had no JSON form. */
  readonly isResultLost?: true;
}

export interface Note extends JournalEntry {
  /**
   * - `late`: the call was made after other asynchronous work, while a sleep was under way (QW3).
   * - `repeated`: the step has failed and will run again, so it is not a new step (QW15).
   * - `accepted`: the job has died because it left out finished steps, and may leave them out from now on (QW15).
   */
  readonly kind: "failure" | "result" | "late" | "repeated" | "accepted";
  readonly name: string;
  /** How many calls with this name the run had made before. */
  readonly repeat: number;
  readonly order: number;
  /** Marks a result of an earlier attempt. It keeps its place in the order, but its value is read again. */
  readonly isStale?: true;
  /** The attempt of the job in which the call has ended. */
  readonly attempt?: number;
  /**
   * Is set if the failure makes the job dead, because the step has called `fail` or its result has no JSON form (QW10).
   */
  readonly fatal?: "failed" | "refused" | undefined;
  /** Marks a failure after which another step has begun, so that only `repeatFailedSteps` repeats the call (QW6). */
  readonly isFollowed?: true;
  /** In an `accepted` note: the sequence numbers of the steps that a run may leave out. */
  readonly orders?: readonly number[];
}

/** A write of the record at this path, or its deletion if there is no record. */
export type JournalChange = readonly [path: string, record: JournalEntry | undefined];

/** Returns the change that makes the next run repeat the call of this note. */
export function repetitionOf({ kind, name, repeat, order }: Note): readonly [path: string, record: Note | undefined] {
  const isFirstFailure = kind === "failure" && repeat === 0;
  return [NOTES + order, isFirstFailure ? { kind: "repeated", name, repeat, order, isKept: true } : undefined];
}

export interface Wait extends Pick<JournalEntry, "parent"> {
  /** The deadline, in the cluster's time. */
  readonly dueMs: number;
  /** The deadline in milliseconds since 1970, for listings. */
  readonly untilMs: number;
  /** How often the step has failed. A sleep has no such count. */
  readonly failedCount?: number;
  readonly error?: string;
  /** When `wake` has ended the wait, in the cluster's time. */
  readonly wokenMs?: number;
}

/** The cluster's time at which a wait is due, and the time at which `wake` ended it early, if it did. */
export interface Deadline {
  readonly dueMs: number;
  readonly wokenMs?: number;
}

/**
 * Returns the time at which a wait ends. A wait that `wake` has ended is over even if `nowMs`, this worker's estimate
 * of the cluster's time, has not yet reached the time of the wake.
 */
export function endMsOf({ dueMs, wokenMs }: Deadline, nowMs: number): number {
  return wokenMs === undefined ? dueMs : Math.min(dueMs, wokenMs, nowMs);
}

/**
 * Whether the note is the failure of a parallel step in an earlier attempt, so that the current attempt has not tried
 * the step.
 */
export function isEarlierFailure({ kind, isParallel, attempt }: Note, current: number): boolean {
  return kind === "failure" && isParallel === true && (attempt ?? current) !== current;
}

export function isSleep({ failedCount }: Wait): boolean {
  return failedCount === undefined;
}
