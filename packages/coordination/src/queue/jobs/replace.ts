/**
 * Adds jobs that take the place of others with the same id. It reads the old jobs first, and its write requires them to
 * be unchanged.
 */
import type { TransactionCommand, TransactionOperation } from "@aspenjs/api";
import { isOutage } from "@aspenjs/api/internal";
import { mayHaveApplied } from "../../retry.ts";
import type { WaitOptions } from "../../signals.ts";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import type { AddedJob } from "../job-options.ts";
import { isEmpty } from "../queue-keys.ts";
import { addedJob, type NewJob } from "../queue-parts.ts";
import { guarded, removalOf } from "./control.ts";
import { findLive, hasStarted } from "./find.ts";
import { dropSuccessor, storeSuccessor } from "./job-steps.ts";
import { deadLetterIfLost } from "./lost-jobs.ts";

/** How many jobs one transaction replaces. Each takes up to 20 of the 1,000 items that a transaction may have. */
const JOBS_PER_WRITE = 50;

type Steps = readonly TransactionOperation[];

/** One transaction that adds several jobs. */
export interface JobsPlan {
  readonly compares: TransactionCommand["compares"];
  /** The steps that delete the replaced jobs. They must come before all other steps of the transaction. */
  readonly removals: Steps;
  /** The steps that add the jobs, one for each job and in their order. */
  readonly steps: Steps;
}

interface JobPlan {
  readonly compares?: TransactionCommand["compares"];
  readonly removal?: Steps;
  /** Whether the job that is replaced waits behind another job of its group. */
  readonly isBlocked?: boolean;
  readonly steps: Steps;
}

/**
 * Reads the jobs that are to be replaced, and plans the transaction that adds the new ones. If several new jobs have
 * the same id, the last one with `replace` supersedes those before it.
 * @param ending the id prefix of a job that ends in the same transaction, and so counts as gone
 */
export async function planJobs(jobs: readonly NewJob[], options: WaitOptions, ending?: string): Promise<JobsPlan> {
  const lastPlaces = new Map(jobs.flatMap((job, place) => (job.replace === undefined ? [] : [[nameOf(job), place]])));
  const left = jobs.filter((job, place) => place >= (lastPlaces.get(nameOf(job)) ?? 0));
  const plans = await Promise.all(left.map((job) => planJob(job, options, ending)));
  // Blocked jobs are removed first. Removing the first job of a group moves the next one to another key, where its own
  // removal would miss it.
  const removals = plans.toSorted((a, b) => Number(b.isBlocked ?? false) - Number(a.isBlocked ?? false));
  return {
    compares: plans.flatMap(({ compares = [] }) => compares),
    // Each removal is a nested transaction, because several of them may write the key of the same worker.
    removals: removals.flatMap(({ removal }) => (removal === undefined ? [] : transaction(removal))),
    steps: plans.flatMap(({ steps }) => steps),
  };
}

function nameOf({ queue, id }: NewJob): string | undefined {
  return id && queue.keys.idPrefix(id);
}

async function planJob(job: NewJob, options: WaitOptions, ending: string | undefined): Promise<JobPlan> {
  const { queue, id, replace, steps } = job;
  if (replace === undefined || id === undefined) return { steps };
  const { keys } = queue;
  const isFree = isEmpty(keys.idPrefix(id));
  if (nameOf(job) === ending) return { removal: dropSuccessor(keys, id), steps };
  const found = await findLive(queue, id, options);
  if (found === undefined) {
    await deadLetterIfLost(queue, id, options);
    return { compares: [isFree], removal: dropSuccessor(keys, id), steps };
  }
  if (replace === "always" || !hasStarted(keys, found)) {
    const { compares, success } = await guarded(queue, found, removalOf(queue, found), options);
    return { compares, removal: success, isBlocked: found.entry.key.startsWith(keys.blocked), steps };
  }
  const isTaken = { ...isFree, operator: ">" } as const;
  if (replace === "next") return { compares: [isTaken], steps: [transaction(storeSuccessor(keys, id, job.stored))] };
  // The old job has started and stays. A count is never below 0, so this step fails just as it would for a taken id.
  return { steps: [transaction([], [{ ...isFree, operator: "<" }])] };
}

/**
 * Adds as many of the first jobs as one write takes, and at least one.
 * @throws the error of the first job, or of a write that may have added several
 */
export async function addFirstJobs(jobs: readonly NewJob[], options: WaitOptions): Promise<AddedJob[]> {
  let batch = jobs.slice(
    0,
    countFitting(jobs.slice(0, JOBS_PER_WRITE), ({ steps }) => steps),
  );
  // The batch ends before the first repeated id, because that job must see the effect of the earlier one.
  const repeated = batch.findIndex(
    ({ id }, place) => id !== undefined && batch.findIndex((job) => job.id === id) < place,
  );
  if (repeated > 0) batch = batch.slice(0, repeated);
  for (const [{ queue }] = batch as [NewJob]; ; batch = batch.slice(0, Math.ceil(batch.length / 2))) {
    try {
      const { compares, removals, steps } = await planJobs(batch, options);
      const { succeeded, results } = await queue.context.store.write(
        transaction([...removals, ...steps], compares),
        options,
      );
      if (succeeded) return batch.map(({ id }, place) => addedJob(id, results[removals.length + place]));
    } catch (error) {
      if (batch.length === 1 || isOutage(error) || mayHaveApplied(error)) throw error;
    }
  }
}

/** Adds the jobs of separate `add` calls in shared writes, and returns a result or an error for each job. */
export async function addEach(
  jobs: readonly NewJob[],
  options: WaitOptions,
): Promise<(AddedJob | { error: unknown })[]> {
  const results: (AddedJob | { error: unknown })[] = [];
  while (results.length < jobs.length) {
    const left = jobs.slice(results.length, results.length + JOBS_PER_WRITE);
    try {
      results.push(...(await addFirstJobs(left, options)));
    } catch (error) {
      // In an outage all remaining jobs fail at once, because each further write would wait for its own deadline.
      const count = isOutage(error) || mayHaveApplied(error) ? jobs.length - results.length : 1;
      for (let failed = 0; failed < count; failed += 1) results.push({ error });
    }
  }
  return results;
}
