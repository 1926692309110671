/** The ways in which an attempt ends, and the steps that record them. */
import type { TransactionOperation } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import { keepSteps, retentionOf } from "../jobs/retention.ts";
import { messageOf, reasonOf } from "../problems.ts";
import { moveOne, stampIn } from "../queue-keys.ts";
import { JOB_BYTES_MAX, JSON_CODEC, type AnyQueue } from "../queue-parts.ts";
import { changedJob } from "../read-job.ts";
import { storedValue, type JobHeader, type StoredJob } from "../stored-job.ts";
import type { WorkerParts } from "./worker-parts.ts";

const BACKOFF_MS_DEFAULT = 1_000;
const BACKOFF_MS_MAX_DEFAULT = 3_600_000;

export interface Outcome {
  /** `committed` has the handler's transaction as its first step. `snoozed` and `returned` use no attempt. */
  readonly kind: "done" | "committed" | "retried" | "dead" | "snoozed" | "returned";
  readonly steps: readonly TransactionOperation[];
  /** In place of `steps`, for a cluster that has no room for them. */
  readonly leanSteps?: readonly TransactionOperation[] | undefined;
  /** The job afterwards, if anything needs it. */
  readonly job?: StoredJob | undefined;
  readonly error?: unknown;
}

/** A claimed job, with what its attempt has added to the header. */
export interface Claim extends StoredJob {
  readonly id: string;
  readonly key: string;
  /** The key that it had before it was claimed. */
  readonly place: string;
  readonly number: number;
}

/** Adds the finished job, for hooks and for retention, to the steps that end it. */
export function completed<Job>(
  { queue, report }: WorkerParts<Job>,
  claim: Claim,
  { steps, result }: Pick<Outcome, "steps"> & { readonly result: unknown },
  logTimeMs: number,
): Outcome {
  const change = { id: claim.id, used: claim.number, error: undefined, reason: undefined, result };
  const job = changedJob(claim, queue.context.clock.wallMs(), change);
  if (retentionOf(queue, claim.header, "completed") === undefined) return { kind: "done", steps, job };
  let kept = job;
  try {
    if (result !== undefined && JSON_CODEC.encode(result).byteLength > JOB_BYTES_MAX) {
      throw new Error("it exceeds 64 MiB");
    }
  } catch (cause) {
    // The job has succeeded, so it must not run again.
    const error = `the result of job "${claim.id}" cannot be stored: ${messageOf(cause)}`;
    report(new AspenError("invalid_request", error, { cause }));
    kept = changedJob(job, job.header.at, { result: undefined, error });
  }
  return { kind: "done", steps: [...steps, ...keepSteps(queue, "completed", kept, logTimeMs)], leanSteps: steps, job };
}

export function failed(queue: AnyQueue, claim: Claim, error: unknown, isDead: boolean): Outcome {
  const { keys, context, defaults } = queue;
  const { id, key, header, number } = claim;
  const change = { used: number, error: messageOf(error), reason: reasonOf(error) };
  if (isDead) {
    const job = changedJob(claim, context.clock.wallMs(), change);
    const steps = [
      ...keys.finish(key, header),
      { kind: "append", prefix: keys.deadPrefix(id), value: storedValue(job) } as const,
    ];
    return {
      kind: "dead",
      steps,
      // The move replaces the deletion, for which a full cluster would count on free space.
      leanSteps: [moveOne(key, keys.deadPrefix(id) + stampIn(key)), ...keys.finish(key, header).slice(1)],
      job,
      error,
    };
  }
  const { delayMs: firstMs = BACKOFF_MS_DEFAULT, delayMsMax = Math.max(firstMs, BACKOFF_MS_MAX_DEFAULT) } =
    header.backoff ?? defaults.backoff ?? {};
  const baseMs = Math.min(delayMsMax, firstMs * 2 ** Math.min(number - 1, 53));
  const delayMs = Math.min(delayMsMax, baseMs + Math.floor((baseMs * context.random.below(256)) / 1_024));
  return { ...snoozed(queue, claim, { ...change, delayMs }), kind: "retried", error };
}

/** Puts the job at the end of its lane. */
export function snoozed({ keys, context }: AnyQueue, claim: Claim, change: Partial<JobHeader>): Outcome {
  const { id, key, header, number } = claim;
  const job = changedJob(claim, context.clock.wallMs(), { id, used: number - 1, runAt: undefined, ...change });
  const steps = [...keys.takeOut(key, header), ...keys.putInLine(job)];
  if (header.origin !== undefined) steps.push({ kind: "delete", key: `${keys.data(header.origin)}status` });
  return { kind: "snoozed", steps, job };
}

/** Gives the job its place in line back. The version of its key starts again. */
export function returned(
  { context }: AnyQueue,
  { key, place, header, payload, number }: Claim,
  trial?: number,
): Outcome & { readonly job: StoredJob } {
  const job = { header: { ...header, used: number - 1, trial, mark: context.uniqueId() }, payload };
  const steps = [{ kind: "delete", key } as const, { kind: "set", key: place, value: storedValue(job) } as const];
  return { kind: "returned", steps, leanSteps: [moveOne(key, place)], job };
}
