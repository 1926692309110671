/** The ways in which an attempt ends, and the steps that record them. */
import type { TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { backoffMsOf, isSleep, type Suspension } from "@aspenjs/steps/internal";
import { messageOf } from "@aspenjs/steps/internal/errors";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { dataPrefix, dropData, finish, takeOut } from "../jobs/job-steps.ts";
import type { JobsPlan } from "../jobs/replace.ts";
import { keepAfterEnd, retentionOf } from "../jobs/retention.ts";
import type { QueueSettings } from "../jobs/settings.ts";
import { reasonOf } from "../problems.ts";
import { identityOf, moveOne, stampIn } from "../queue-keys.ts";
import { type AnyQueue, JOB_BYTES_MAX, JSON_CODEC } from "../queue-parts.ts";
import { changedJob } from "../read-job.ts";
import { type JobHeader, LISTED_SLEEPS_MAX, type StoredJob, storedValue } from "../stored-job.ts";
import type { WorkerParts } from "./worker-parts.ts";

export interface Outcome {
  /**
   * `committed` is `done` together with the changes of the handler's `tx`, in one nested transaction. `snoozed` and
   * `returned` use no attempt.
   */
  readonly kind: "done" | "committed" | "retried" | "dead" | "snoozed" | "returned";
  readonly steps: readonly TransactionOperation[];
  /**
   * Alternatives to `steps` that are tried in order if the store has no room. Each stores less of the job than the one
   * before.
   */
  readonly fallbacks?: readonly Outcome["steps"][] | undefined;
  /** The job as it is after this outcome. It is left out if neither a hook nor the store needs it. */
  readonly job?: StoredJob | undefined;
  readonly error?: unknown;
  /**
   * Whether this outcome must be the last in its transaction. It may replace other jobs of this worker, whose outcomes
   * must not be recorded before the worker has seen that change (QO1).
   */
  readonly endsTransaction?: boolean;
  /**
   * Is set if the steps depend on jobs that `tx` replaces, or on a suspension record. It reads those keys again, and
   * returns the outcome to send.
   */
  readonly replan?: (signal: AbortSignal) => Promise<Outcome>;
}

/** A claimed job, with what its attempt has added to the header. */
export interface Claim extends StoredJob {
  readonly id: string;
  readonly key: string;
  /** The key that the job had in the queue before it was claimed. */
  readonly place: string;
  readonly number: number;
  /**
   * The results of steps for which a full store had no room. An outcome after which the job may run again stores them
   * too.
   */
  readonly unstored?: readonly TransactionOperation[];
}

/** Whether the outcome can fail with a conflict, because the handler has read keys or replaced jobs through `tx`. */
export function mayConflict({ kind, steps: [step], replan }: Outcome): boolean {
  return kind === "committed" && step?.kind === "transaction" && (step.compares.length > 0 || replan !== undefined);
}

export function completed<Job>(
  { queue, hooks, report }: WorkerParts<Job>,
  claim: Claim,
  result: unknown,
  { settings, logTimeMs }: { readonly settings: QueueSettings; readonly logTimeMs: number },
): Outcome {
  const { keys } = queue;
  const steps = [...finish(keys, claim.key, claim.header), ...dropData(keys, claim.header.origin)];
  const retention = retentionOf(settings, claim.header, "completed");
  if (retention === undefined && hooks.onComplete === undefined) return { kind: "done", steps };
  const change = { id: claim.id, used: claim.number, error: undefined, reason: undefined, result };
  const job = changedJob(claim, queue.context.clock.wallMs(), change);
  if (retention === undefined) return { kind: "done", steps, job };
  let kept = job;
  try {
    if (result !== undefined && JSON_CODEC.encode(result).byteLength > JOB_BYTES_MAX) {
      throw new Error("it exceeds 64 MiB");
    }
  } catch (cause) {
    // The job has succeeded and must not run again, so it is kept as completed, with an error in place of its result.
    const error = `the result of job "${claim.id}" cannot be stored: ${messageOf(cause)}`;
    report(new AspenError("invalid_request", error, { cause }));
    kept = changedJob(job, job.header.at, { result: undefined, error });
  }
  return {
    kind: "done",
    steps: [...steps, ...keepAfterEnd(queue, "completed", kept, retention, logTimeMs)],
    fallbacks: [steps],
    job,
  };
}

/**
 * Combines the end of a job with the changes of its handler's `tx` into one step, which fails if what `tx` has read has
 * changed. The conditions of the plan are nested in that step, so that the response shows which conditions have failed
 * (QT7).
 */
export function committed(done: Outcome, changes: JobsPlan, reads: TransactionCommand["compares"]): Outcome {
  const { removals, steps, compares } = changes;
  // The job ends before the other changes, so that the handler can add the next one with the same id.
  const commit = (own: Outcome["steps"]) => {
    const all = [...removals, ...own, ...steps];
    return [transaction(compares.length === 0 ? all : [transaction(all, compares)], reads)];
  };
  return {
    ...done,
    kind: "committed",
    steps: commit(done.steps),
    fallbacks: done.fallbacks?.map(commit),
    endsTransaction: removals.length > 0,
  };
}

export function failed(queue: AnyQueue, claim: Claim, error: unknown, isDead: boolean): Outcome {
  const { keys, context, defaults } = queue;
  const { id, key, header, number } = claim;
  const change = { used: number, error: messageOf(error), reason: reasonOf(error) };
  if (isDead) {
    const job = changedJob(claim, context.clock.wallMs(), { ...change, identity: identityOf(key, header) });
    const steps = [
      ...finish(keys, key, header),
      { kind: "append", prefix: keys.deadPrefix(id), value: storedValue(job) } as const,
    ];
    // The fallback for a full cluster moves the job's key to the dead letters, without the error, because a move needs
    // no free space. It takes the place of the first step of `finish`, which is the deletion.
    const moved = [moveOne(key, keys.deadPrefix(id) + stampIn(key)), ...finish(keys, key, header).slice(1)];
    return { kind: "dead", ...withUnstored(claim, steps, moved), job, error };
  }
  const delayMs = backoffMsOf(header.backoff ?? defaults.backoff, number, context.random);
  return { ...snoozed(queue, claim, { ...change, delayMs }), kind: "retried", error };
}

/**
 * Returns the outcome that queues the job again under a new key, behind the jobs of its priority that are due earlier.
 */
export function snoozed(
  { keys, context }: AnyQueue,
  claim: Omit<Claim, "place">,
  change: Partial<JobHeader>,
  wallMs: number = context.clock.wallMs(),
): Outcome {
  const { id, key, header, number } = claim;
  const identity = identityOf(key, header);
  const job = changedJob(claim, wallMs, { id, identity, used: number - 1, runAt: undefined, ...change });
  const steps = [...takeOut(keys, key, header), ...keys.putInWaitQueue(job), ...(claim.unstored ?? [])];
  if (header.origin !== undefined) steps.push({ kind: "delete", key: `${dataPrefix(keys, header.origin)}status` });
  return { kind: "snoozed", steps, job };
}

/** Returns the outcome that queues a suspended job for the end of its first wait. */
export function suspended(queue: AnyQueue, claim: Claim, suspension: Suspension, change: Partial<JobHeader>): Outcome {
  const at = Math.floor(queue.context.clock.wallMs());
  return snoozed(queue, claim, { ...suspendedChange(suspension, at), ...change }, at);
}

/** Returns the header that `suspended` would give the job. */
export function suspendedHeader(queue: AnyQueue, claim: Claim, suspension: Suspension, delayMs: number): JobHeader {
  const at = Math.floor(queue.context.clock.wallMs());
  return changedJob(claim, at, { ...suspendedChange(suspension, at), used: claim.number - 1, delayMs }).header;
}

/** Returns the header fields that say what a suspended job waits for: its sleeps, or the error of a step that is retried. */
function suspendedChange({ waits }: Suspension, at: number): Partial<JobHeader> {
  const sleeps = waits
    .filter(isSleep)
    .slice(0, LISTED_SLEEPS_MAX)
    .map(({ name, untilMs }) => ({ name, untilMs }));
  const [first] = waits;
  const cause =
    first && isSleep(first)
      ? { asleep: first.name, isSnoozed: true as const }
      : { asleep: undefined, error: first?.error, reason: undefined };
  return { ...cause, suspension: { at, sleeps } };
}

/**
 * Returns the outcome that puts the job back at its old place in the queue without using an attempt. The job is
 * rewritten and not moved, which resets the version of its key, so that the next worker does not assume a crash.
 */
export function returned({ context }: AnyQueue, claim: Claim, trial?: number): Outcome & { readonly job: StoredJob } {
  const { key, place, header, payload, number } = claim;
  const job = { header: { ...header, used: number - 1, trial, mark: context.uniqueId() }, payload };
  const steps = [{ kind: "delete", key } as const, { kind: "set", key: place, value: storedValue(job) } as const];
  return { kind: "returned", ...withUnstored(claim, steps, [moveOne(key, place)]), job };
}

/**
 * Returns the outcome that puts back a large job that has not been read. Such a job can only be moved, which looks like
 * a crash, so a counter under `returns/` records that it was none.
 */
export function movedBack({ keys }: AnyQueue, { key, place }: Claim): Outcome {
  return { kind: "returned", steps: [moveOne(key, place), { kind: "add", key: keys.returns(key), amount: 1 }] };
}

function withUnstored(
  { unstored = [] }: Claim,
  steps: Outcome["steps"],
  moved: Outcome["steps"],
): Pick<Outcome, "steps" | "fallbacks"> {
  return unstored.length === 0
    ? { steps, fallbacks: [moved] }
    : { steps: [...steps, ...unstored], fallbacks: [steps, moved] };
}
