import type { TransactionOperation } from "@aspenjs/kv";
import { retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { retryUntilStored } from "../full-store.ts";
import type { Draft } from "../transactions/draft.ts";
import { type JobsPlan, planJobs } from "../jobs/replace.ts";
import { isNearlyTooLarge, withStagedIds } from "../jobs/staged-ids.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { committed, type Outcome } from "./outcomes.ts";

/** A handler that has returned, and whose `tx` adds jobs that need a plan (see `jobs/replace.ts`), or very many. */
interface Completion {
  /** The queue and the key of the handler's job. */
  readonly parent: { readonly queue: AnyQueue; readonly key: string };
  readonly draft: Draft;
  /** The changes of `tx` without its jobs. */
  readonly changes: readonly TransactionOperation[];
  /** The outcome that the job would have without `tx`. */
  readonly done: Outcome;
  readonly failedWith: (error: unknown) => Outcome;
}

/**
 * Plans the jobs of a handler's `tx`. The outcome can make its plan again without calling the handler (QT7).
 * @param reportFull lets the plan wait for space in a full store. A later plan has none and fails the attempt instead,
 * because the worker's loop waits for it, and so could not free any space.
 */
export async function plannedOutcome(
  completion: Completion,
  signal: AbortSignal,
  reportFull?: (error: unknown) => void,
): Promise<Outcome> {
  const { draft, changes, done, failedWith } = completion;
  const makePlan = () => planOf(completion, signal);
  try {
    const plan = await (reportFull === undefined
      ? retryInOutage(draft.context, signal, makePlan)
      : retryUntilStored(draft.context, signal, reportFull, makePlan));
    const outcome = committed(done, { ...plan, steps: [...changes, ...plan.steps] }, draft.compares);
    return plan.compares.length === 0 ? outcome : { ...outcome, replan: (next) => plannedOutcome(completion, next) };
  } catch (error) {
    return failedWith(draft.explain(error));
  }
}

async function planOf({ parent, draft, changes }: Completion, signal: AbortSignal): Promise<JobsPlan> {
  const plan = await planJobs(draft.jobs, { signal }, draft.ending);
  const compareCount = draft.compares.length + plan.compares.length;
  if (!isNearlyTooLarge([...changes, ...plan.removals, ...plan.steps], compareCount)) return plan;
  return withStagedIds(parent, draft.jobs, plan, { signal });
}
