import type { TransactionOperation } from "@aspenjs/api";
import { retryInOutage } from "@aspenjs/coordination-core/internal";
import type { Draft } from "../transactions/draft.ts";
import { planJobs } from "../jobs/replace.ts";
import { committed, type Outcome } from "./outcomes.ts";

/** A handler that has returned, and whose `tx` adds jobs that need a plan (see `jobs/replace.ts`). */
interface Completion {
  readonly draft: Draft;
  /** The changes of `tx` without its jobs. */
  readonly changes: readonly TransactionOperation[];
  /** The outcome that the job would have without `tx`. */
  readonly done: Outcome;
  readonly failedWith: (error: unknown) => Outcome;
}

/** Plans the jobs of a handler's `tx`. The outcome can make its plan again without calling the handler (QT7). */
export async function plannedOutcome(completion: Completion, signal: AbortSignal): Promise<Outcome> {
  const { draft, changes, done, failedWith } = completion;
  try {
    const plan = await retryInOutage(draft.context, signal, () => planJobs(draft.jobs, { signal }, draft.ending));
    const outcome = committed(done, { ...plan, steps: [...changes, ...plan.steps] }, draft.compares);
    return plan.compares.length === 0 ? outcome : { ...outcome, replan: (next) => plannedOutcome(completion, next) };
  } catch (error) {
    return failedWith(error);
  }
}
