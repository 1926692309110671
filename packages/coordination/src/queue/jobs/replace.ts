/** Adds jobs that take the place of others with the same id. It reads those first, and the write requires them to be unchanged. */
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

/** A replacement takes up to 20 of the 1,000 items of a transaction. */
const JOBS_PER_WRITE = 50;

type Steps = readonly TransactionOperation[];

/** One transaction that adds several jobs. */
export interface JobsPlan {
  readonly compares: TransactionCommand["compares"];
  /** They take the replaced jobs out, and come before all other steps. */
  readonly removals: Steps;
  /** One for each job, in their order. */
  readonly steps: Steps;
}

interface JobPlan {
  readonly compares?: TransactionCommand["compares"];
  readonly removal?: Steps;
  /** The job that goes waits behind another one of its group. */
  readonly isBlocked?: boolean;
  readonly steps: Steps;
}

/**
 * Of several jobs with one id, one that replaces takes the place of the earlier ones.
 * @param ending the id prefix of a job that ends in the same transaction, and so counts as gone
 */
export async function planJobs(jobs: readonly NewJob[], options: WaitOptions, ending?: string): Promise<JobsPlan> {
  const lastPlaces = new Map(jobs.flatMap((job, place) => (job.replace === undefined ? [] : [[nameOf(job), place]])));
  const left = jobs.filter((job, place) => place >= (lastPlaces.get(nameOf(job)) ?? 0));
  const plans = await Promise.all(left.map((job) => planJob(job, options, ending)));
  // The end of a group's first job moves the next one, which must be gone by then if it is replaced too.
  const removals = plans.toSorted((a, b) => Number(b.isBlocked ?? false) - Number(a.isBlocked ?? false));
  return {
    compares: plans.flatMap(({ compares = [] }) => compares),
    // Nested, because several of them may write the key of the same worker.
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
  // This condition never holds, so the step has the result of an id that is taken.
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
  // A job must see the one before it with the same id.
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

/** Adds the jobs of separate calls, which fail separately. */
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
      // In an outage, each further write would wait for a deadline of its own.
      const count = isOutage(error) || mayHaveApplied(error) ? jobs.length - results.length : 1;
      for (let failed = 0; failed < count; failed += 1) results.push({ error });
    }
  }
  return results;
}
