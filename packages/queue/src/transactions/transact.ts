/**
 * Runs a function as a transaction, optimistically.
 *
 * Invariants
 * QT3  The function runs again only if its commit has certainly changed nothing.
 * QT4  The caller gets a result, or an error of the function, only from a run that saw the store at one moment.
 * QT7  The function, like a job's handler, runs again only if something that it has read has changed. If only a job that
 *      it replaces has changed, only the plan for its jobs is made again.
 */
import { loadOnDemand } from "#platform/on-demand";
import type { Compare, TransactionOperation, TransactionResult } from "@aspenjs/api";
import {
  AnySignal,
  assertFunction,
  assertInteger,
  assertWaitOptions,
  backOff,
  type Context,
  transaction,
} from "@aspenjs/coordination-core/internal";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { addsOf, orderOf } from "../call-order.ts";
import { nameOf } from "../queue-parts.ts";
import { Draft } from "./draft.ts";
import { ReplanLine } from "./replan-line.ts";
import { hasStaleReads, readsStillHold } from "./stale-reads.ts";
import { viewOf } from "./transaction-view.ts";
import type { Transaction, TransactOptions } from "./transaction.ts";

const DEADLINE_MS_DEFAULT = 60_000;
const NOT_APPLIED = { details: { outcome: "not_applied" }, retryable: false };

/** What applies to all runs of one call. */
interface Terms {
  readonly guard: Compare | undefined;
  /** The time, by the clock for retries, after which a conflict fails the call. */
  readonly endMs: number;
  readonly signal: AbortSignal;
}

export async function transact<Value>(
  context: Context,
  run: (tx: Transaction) => Value | Promise<Value>,
  options: TransactOptions = {},
): Promise<Value> {
  assertFunction("the first argument of transact", run);
  assertWaitOptions(options, ["guard"]);
  const { guard, deadlineMs = DEADLINE_MS_DEFAULT } = options;
  assertInteger("deadlineMs", deadlineMs, 1, Number.MAX_SAFE_INTEGER);
  if (guard !== undefined && typeof guard?.key !== "string") {
    throw new AspenError("invalid_request", "the guard must be that of a lock, as in { guard: hold.guard }");
  }
  const endMs = context.retryClock.nowMs() + deadlineMs;
  const any = new AnySignal(options.signal, context.closing);
  try {
    for (let conflictCount = 0; ; conflictCount += 1) {
      throwIfAborted(any.signal);
      const outcome = await runOnce(new Draft(context, () => any.signal), run, { guard, endMs, signal: any.signal });
      if (outcome !== undefined) return outcome.value;
      if (context.retryClock.nowMs() >= endMs) {
        throw new AspenError(
          "conflict",
          `other writers kept changing what the transaction read or replaced, for ${deadlineMs} ms`,
          NOT_APPLIED,
        );
      }
      if (conflictCount > 0) await backOff(context, conflictCount - 1, any.signal);
    }
  } finally {
    any.detach();
  }
}

/**
 * Runs the function once and commits its changes.
 * @returns the function's result, or `undefined` after a conflict
 */
async function runOnce<Value>(
  draft: Draft,
  run: (tx: Transaction) => Value | Promise<Value>,
  terms: Terms,
): Promise<{ readonly value: Value } | undefined> {
  const { signal } = terms;
  let value: Value;
  try {
    value = await unlessAborted(Promise.resolve(run(viewOf(draft))), signal);
  } catch (error) {
    draft.end();
    if (await hasStaleReads(draft, signal)) return undefined;
    throw error;
  }
  const isCommitted = await commit(draft, terms).catch((error: unknown) => {
    throw draft.explain(error);
  });
  return isCommitted ? { value } : undefined;
}

async function commit(draft: Draft, terms: Terms): Promise<boolean> {
  const { guard, endMs, signal } = terms;
  const { context } = draft;
  const steps = draft.end();
  // The commit waits for this client's earlier calls on the same queues, so that jobs arrive in the order of the calls
  // (QO2).
  const earlier = draft.jobs
    .flatMap(({ queue, id }) => [addsOf(orderOf(queue)), orderOf(queue)?.changes.get(id)])
    .filter((call) => call !== undefined);
  if (earlier.length > 0) await unlessAborted(Promise.allSettled(earlier), signal);
  throwIfAborted(signal);
  if (!draft.needsPlan) {
    if (guard === undefined && steps.length === 0) return draft.isConsistent || readsStillHold(draft, signal);
    return (await writeChecked(draft, steps, terms)).succeeded;
  }
  let verdict = await writePlanned(draft, steps, terms);
  if (verdict !== "stalePlan") return verdict === "committed";
  const names = draft.jobs.flatMap((job) => (job.replace === undefined ? [] : (nameOf(job) ?? [])));
  return context.state.get(ReplanLine).run(names, signal, async () => {
    while (verdict === "stalePlan" && context.retryClock.nowMs() < endMs) {
      verdict = await writePlanned(draft, steps, terms);
    }
    return verdict === "committed";
  });
}

/**
 * Plans the draft's jobs, and writes them with its other changes. The conditions of the plan are nested in those of the
 * reads, so that the answer shows which have failed (QT7).
 */
async function writePlanned(
  draft: Draft,
  changes: readonly TransactionOperation[],
  terms: Terms,
): Promise<"committed" | "conflict" | "stalePlan"> {
  const { signal } = terms;
  const { removals, steps, compares } = await (await loadOnDemand(signal)).planJobs(draft.jobs, { signal });
  throwIfAborted(signal);
  const all = [...removals, ...changes, ...steps];
  const hasConditions = compares.length > 0;
  const { succeeded, results } = await writeChecked(draft, hasConditions ? [transaction(all, compares)] : all, terms);
  if (!succeeded) return "conflict";
  return hasConditions && results[0]?.kind === "transaction" && !results[0].succeeded ? "stalePlan" : "committed";
}

/** Applies the steps if the draft's reads still hold. @throws AspenError `conflict` if the guard does not */
async function writeChecked(
  { context: { store }, compares }: Draft,
  steps: readonly TransactionOperation[],
  { guard, signal }: Terms,
): Promise<Pick<TransactionResult, "succeeded" | "results">> {
  const checked = transaction(steps, compares);
  if (guard === undefined) return store.write(checked, { signal });
  const [result] = (await store.write(transaction([checked], [guard]), { signal })).results;
  if (result?.kind === "transaction") return result;
  throw new AspenError("conflict", "the guard no longer holds: the lock was lost or released", NOT_APPLIED);
}
