/**
 * Runs a function as a transaction, optimistically.
 *
 * Invariants
 * QT3  The function runs again only if its commit has certainly changed nothing.
 * QT4  The caller gets a result, or an error of the function, only from a run that saw the store at one moment.
 */
import { loadOnDemand } from "#platform/on-demand";
import type { Compare } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { assertFunction, assertInteger, assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { addsOf, orderOf } from "../queue/call-order.ts";
import { backOff } from "../retry.ts";
import { AnySignal } from "../signals.ts";
import { Draft } from "./draft.ts";
import { hasStaleReads, readsStillHold } from "./stale-reads.ts";
import { viewOf } from "./transaction-view.ts";
import type { Transaction, TransactOptions } from "./transaction.ts";
import { transaction } from "./write-batcher.ts";

const DEADLINE_MS_DEFAULT = 60_000;
const NOT_APPLIED = { details: { outcome: "not_applied" }, retryable: false };

export async function transact<Value>(
  context: Context,
  run: (tx: Transaction) => Value | Promise<Value>,
  options: TransactOptions = {},
): Promise<Value> {
  assertFunction("the first argument of transact", run);
  assertOptions(options, ["guard", "deadlineMs", "signal"]);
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
      const outcome = await runOnce(new Draft(context, () => any.signal), run, guard, any.signal);
      if (outcome !== undefined) return outcome.value;
      if (context.retryClock.nowMs() >= endMs) {
        throw new AspenError(
          "conflict",
          `other writers kept changing what the transaction read, for ${deadlineMs} ms`,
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
  guard: Compare | undefined,
  signal: AbortSignal,
): Promise<{ readonly value: Value } | undefined> {
  let value: Value;
  try {
    value = await unlessAborted(Promise.resolve(run(viewOf(draft))), signal);
  } catch (error) {
    draft.end();
    if (await hasStaleReads(draft, signal)) return undefined;
    throw error;
  }
  const isCommitted = await commit(draft, guard, signal).catch((error: unknown) => {
    throw draft.explain(error);
  });
  return isCommitted ? { value } : undefined;
}

async function commit(draft: Draft, guard: Compare | undefined, signal: AbortSignal): Promise<boolean> {
  let steps = draft.end();
  // The commit waits for this client's earlier calls on the same queues, so that jobs arrive in the order of the calls
  // (QO2).
  const earlier = draft.jobs
    .flatMap(({ queue, id }) => [addsOf(orderOf(queue)), orderOf(queue)?.changes.get(id)])
    .filter((call) => call !== undefined);
  if (earlier.length > 0) await unlessAborted(Promise.allSettled(earlier), signal);
  if (draft.hasReplacements) {
    const plan = await (await loadOnDemand(signal)).planJobs(draft.jobs, { signal });
    steps = [...plan.removals, ...steps, ...plan.steps];
    draft.compares.push(...plan.compares);
  }
  throwIfAborted(signal);
  if (guard === undefined && steps.length === 0) return draft.isConsistent || readsStillHold(draft, signal);
  const { store } = draft.context;
  const checked = transaction(steps, draft.compares);
  if (guard === undefined) return (await store.write(checked, { signal })).succeeded;
  const [result] = (await store.write(transaction([checked], [guard]), { signal })).results;
  if (result?.kind === "transaction") return result.succeeded;
  throw new AspenError("conflict", "the guard no longer holds: the lock was lost or released", NOT_APPLIED);
}
