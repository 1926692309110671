/**
 * Adds the jobs that need a plan, which means that their steps depend on what the store holds: those that take the
 * place of others with the same id, and those with a date or `once`. A plan has the steps, and the conditions under which they
 * are right. If these no longer hold at the write, the plan is stale, and is made again.
 */
import { limits, type TransactionCommand, type TransactionOperation } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import { countFitting, mayHaveApplied, transaction } from "@aspenjs/store-kit/internal/primitives";
import type { AddedJob } from "../job-options.ts";
import { exists, isEmpty } from "../queue-keys.ts";
import { addedJob, nameOf, type NewJob } from "../queue-parts.ts";
import type { JobHeader } from "../stored-job.ts";
import { guarded, removalOf } from "./control.ts";
import { withStamps } from "./dated-jobs.ts";
import { findLive, hasStarted } from "./find.ts";
import { dropSuccessor, storeSuccessor } from "./job-steps.ts";
import { deadLetterIfLost } from "./lost-jobs.ts";
import { assertKeptForOnce } from "./settings.ts";
import { findSuccessor } from "./successors.ts";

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
  await assertKeptForOnce(left, options);
  const stamped = await withStamps(left, options);
  const own = ending === undefined ? undefined : stamped.find((job) => nameOf(job) === ending);
  const plans = await Promise.all(stamped.map((job) => (job === own ? planOwnJob : planJob)(job, options)));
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

/**
 * Plans a job that a handler adds with the id of its own job. If a successor waits for that id, it gets the id first,
 * and the new job becomes its successor, so that neither is lost (QJ2).
 */
async function planOwnJob(job: NewJob, options: WaitOptions): Promise<JobPlan> {
  const { queue, id, stored, steps, isOnce } = job;
  const [step] = steps;
  assert(id !== undefined && step?.kind === "transaction", "a job with an id is added by a nested transaction");
  // A successor enters the wait queue without any check, so it can neither wait for a group nor be rejected by `once`.
  const mayWait = stored.header.group === undefined && !isOnce;
  const plan = { steps: mayWait ? [{ ...step, failure: asSuccessor(job, id, { isSelfAdded: true }) }] : steps };
  const successor = await findSuccessor(queue, id, options);
  if (successor?.header.isSelfAdded !== true) return plan;
  // The new job replaces what an earlier handler has added in this way. A job that always adds itself again would
  // otherwise run twice as often from now on.
  return { ...plan, removal: [transaction(dropSuccessor(queue.keys, id), [exists(successor.entry.key)])] };
}

function asSuccessor({ queue, stored }: NewJob, id: string, change?: Partial<JobHeader>): Steps {
  const header = { ...stored.header, ...change, successorMark: queue.context.uniqueId() };
  return storeSuccessor(queue.keys, id, { ...stored, header });
}

async function planJob(job: NewJob, options: WaitOptions): Promise<JobPlan> {
  const { queue, id, replace, steps } = job;
  if (replace === undefined || id === undefined) return { steps };
  const { keys } = queue;
  const isFree = isEmpty(keys.idPrefix(id));
  const found = await findLive(queue, id, options);
  if (found === undefined) {
    await deadLetterIfLost(queue, id, options);
    return { compares: [isFree], removal: dropSuccessor(keys, id), steps };
  }
  if (replace === "always" || !hasStarted(keys, found)) {
    const { compares, success } = await guarded(queue, found, removalOf(queue, found), options);
    return { compares, removal: success, isBlocked: found.entry.key.startsWith(keys.blocked), steps };
  }
  // A job that was added without an id has no key under `job-ids/`, and no successor is queued when it ends.
  const isReserved = found.header.id !== undefined;
  const compares = [isReserved ? ({ ...isFree, operator: ">" } as const) : isFree];
  if (replace === "next") return { compares, steps: isReserved ? [transaction(asSuccessor(job, id))] : steps };
  // The old job has started and stays. A count is never below 0, so this step fails just as it would for a taken id.
  return { compares, steps: [transaction([], [{ ...isFree, operator: "<" }])] };
}

/**
 * Adds as many of the first jobs as one write takes, and at least one.
 * @throws the error of the first job, or of a write that may have added several
 */
export async function addFirstJobs(jobs: readonly NewJob[], options: WaitOptions): Promise<AddedJob[]> {
  let batch = firstBatchOf(jobs);
  for (const [{ queue }] = batch as [NewJob]; ; batch = batch.slice(0, Math.ceil(batch.length / 2))) {
    try {
      const { compares, removals, steps } = await planJobs(batch, options);
      const { succeeded, results } = await queue.context.store.write(
        transaction([...removals, ...steps], compares),
        options,
      );
      if (succeeded) return batch.map(({ id }, place) => addedJob(id, results[removals.length + place], steps[place]));
    } catch (error) {
      if (batch.length === 1 || isOutage(error) || mayHaveApplied(error)) throw error;
    }
  }
}

function firstBatchOf(jobs: readonly NewJob[]): NewJob[] {
  const first = jobs.slice(0, limits.transactionItemsMax);
  const isReplacing = first.some(({ replace }) => replace !== undefined);
  const count = countFitting(isReplacing ? first.slice(0, JOBS_PER_WRITE) : first, ({ steps }) => steps);
  const batch = first.slice(0, count);
  if (!isReplacing) return batch;
  // The batch ends before the first repeated id, because that job must see the effect of the earlier one.
  const repeated = batch.findIndex(
    ({ id }, place) => id !== undefined && batch.findIndex((job) => job.id === id) < place,
  );
  return repeated > 0 ? batch.slice(0, repeated) : batch;
}

type AddResult = AddedJob | { readonly error: unknown };

/** Adds a job again if it was rejected only because a lost job had its id. */
async function afterRepair(job: NewJob, added: AddedJob): Promise<AddResult[]> {
  if (added.isAdded || job.replace !== undefined) return [added];
  return deadLetterIfLost(job.queue, added.id).then(
    (wasLost) => (wasLost ? addEach([job]) : [added]),
    (error: unknown) => [{ error }],
  );
}

/** Adds the jobs of separate `add` calls in shared writes, and returns a result or an error for each job. */
export async function addEach(jobs: readonly NewJob[]): Promise<AddResult[]> {
  const results: AddResult[] = [];
  while (results.length < jobs.length) {
    const left = jobs.slice(results.length, results.length + limits.transactionItemsMax);
    try {
      const added = await addFirstJobs(left, {});
      results.push(...(await Promise.all(added.map((each, place) => afterRepair(left[place] as NewJob, each)))).flat());
    } catch (error) {
      // In an outage all remaining jobs fail at once, because each further write would wait for its own deadline.
      const count = isOutage(error) || mayHaveApplied(error) ? jobs.length - results.length : 1;
      for (let failed = 0; failed < count; failed += 1) results.push({ error });
    }
  }
  return results;
}
