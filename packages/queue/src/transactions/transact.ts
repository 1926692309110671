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
import type { Compare, TransactionOperation, TransactionResult } from "@aspenjs/kv";
import { STORE_METHODS } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import {
  AnySignal,
  assertFunction,
  assertInteger,
  assertWaitOptions,
  backOff,
  type Context,
  HANDLER_SCOPE,
  transaction,
} from "@aspenjs/store-kit/internal/primitives";
import { untilAddable } from "../calls/queue-order.ts";
import { nameOf } from "../queue-parts.ts";
import { ConflictQueues } from "./conflict-queues.ts";
import { Draft } from "./draft.ts";
import { hasStaleReads, readsStillHold } from "./stale-reads.ts";
import { TransactionDeadline } from "./transaction-deadline.ts";
import { viewOf } from "./transaction-view.ts";
import type { Transaction, TransactOptions } from "./transaction.ts";

const NOT_APPLIED = { details: { outcome: "not_applied" }, retryable: false };

/** What applies to all runs of one call. */
interface Terms {
  readonly guard: Compare | undefined;
  readonly deadline: TransactionDeadline;
  readonly waitQueues: ConflictQueues;
  /** Aborts with the caller's signal, or when the client closes. */
  readonly signal: AbortSignal;
}

export async function transact<Value>(
  context: Context,
  run: (tx: Transaction) => Value | Promise<Value>,
  options: TransactOptions = {},
): Promise<Value> {
  assertFunction("the first argument of transact", run);
  assertWaitOptions(options, ["guard"]);
  const { guard, deadlineMs } = options;
  if (deadlineMs !== undefined) assertInteger("deadlineMs", deadlineMs, 1, Number.MAX_SAFE_INTEGER);
  if (guard !== undefined && typeof guard?.key !== "string") {
    throw new AspenError("invalid_request", "the guard must be that of a lock, as in { guard: hold.guard }");
  }
  if (guard !== undefined) STORE_METHODS.write.check(transaction([], [guard]));
  const any = new AnySignal(options.signal, context.closing);
  const { signal } = any;
  const deadline = new TransactionDeadline(context.retryClock, deadlineMs, signal);
  const waitQueues = context.root.state.get(ConflictQueues);
  const terms = { guard, deadline, waitQueues, signal };
  const newDraft = (): Draft => new Draft(context, () => deadline.forRead());
  try {
    throwIfAborted(signal);
    let draft = newDraft();
    let outcome = await runOnce(draft, run, terms, "first");
    for (let rerunCount = 0; outcome === undefined; rerunCount += 1) {
      const waiting = deadline.forWait();
      if (rerunCount > 0) await backOff(context, rerunCount - 1, waiting);
      const names = wholeNames(context, draft.contested());
      draft = newDraft();
      outcome = await waitQueues.run(names, waiting, () => {
        throwIfAborted(signal);
        if (!waiting.aborted) return runOnce(draft, run, terms, "repeated");
        const message = `other writers kept changing what the transaction read or replaced, for ${deadline.durationMs} ms`;
        throw new AspenError("conflict", message, NOT_APPLIED);
      });
    }
    return outcome.value;
  } finally {
    deadline.end();
    any.detach();
  }
}

/** Adds the prefix of the context's namespace, because all namespaces of a client share their wait queues. */
function wholeNames(context: Context, names: readonly string[]): string[] {
  const { prefix } = context.keyspace;
  return names.map((name) => prefix + name);
}

/**
 * Runs the function once and commits its changes.
 * @returns the function's result, or `undefined` after a conflict
 */
async function runOnce<Value>(
  draft: Draft,
  run: (tx: Transaction) => Value | Promise<Value>,
  terms: Terms,
  kind: "first" | "repeated",
): Promise<{ readonly value: Value } | undefined> {
  const { deadline, waitQueues, signal } = terms;
  let value: Value;
  try {
    value = await unlessAborted(Promise.resolve(callFunction(draft, run)), signal);
  } catch (error) {
    draft.end();
    if (!deadline.hasCaused(error) && (await hasStaleReads(draft, deadline.forRead()))) return undefined;
    throw error;
  }
  const steps = draft.end();
  if (kind === "first" && !waitQueues.isEmpty) {
    // Without this wait, a loop of new transactions could win against the transactions in a wait queue every time.
    const rivals = waitQueues.running(wholeNames(draft.context, draft.contested()));
    if (rivals.length > 0) await Promise.allSettled([unlessAborted(Promise.all(rivals), deadline.forWait())]);
  }
  const isCommitted = await commit(draft, steps, terms).catch((error: unknown) => {
    throw draft.explain(error);
  });
  return isCommitted ? { value } : undefined;
}

/**
 * Calls the transaction's function. Inside a job handler, it lets the steps that the function begins see its reads,
 * because such a step would return its old result after a conflict (QW16).
 */
function callFunction<Value>(draft: Draft, run: (tx: Transaction) => Value | Promise<Value>): Value | Promise<Value> {
  const scope = HANDLER_SCOPE.getStore();
  if (scope === undefined) return run(viewOf(draft));
  const reads = { firstRead: scope.transaction?.firstRead };
  draft.onRead = (name) => (reads.firstRead ??= name);
  const running = HANDLER_SCOPE.run({ ...scope, transaction: reads }, async () => run(viewOf(draft)));
  // A timer or a limiter may keep this scope beyond the end of the function.
  return running.finally(() => (reads.firstRead = undefined));
}

async function commit(draft: Draft, steps: readonly TransactionOperation[], terms: Terms): Promise<boolean> {
  const { guard, deadline, waitQueues, signal } = terms;
  // The commit waits for this client's earlier calls on the same queues, so that jobs arrive in the order of the calls
  // (QO2).
  const earlier = untilAddable(draft.jobs, () => deadline.forRead());
  if (earlier !== undefined) await earlier;
  throwIfAborted(signal);
  if (!draft.needsPlan) {
    if (guard === undefined && steps.length === 0) {
      return draft.isConsistent || readsStillHold(draft, deadline.forRead());
    }
    return (await writeChecked(draft, steps, terms)).succeeded;
  }
  let verdict = await writePlanned(draft, steps, terms);
  if (verdict !== "stalePlan") return verdict === "committed";
  const names = draft.jobs.flatMap((job) => (job.replace === undefined ? [] : (nameOf(job) ?? [])));
  const waiting = deadline.forWait();
  return waitQueues.run(wholeNames(draft.context, names), waiting, async () => {
    while (verdict === "stalePlan" && !deadline.forWait().aborted) {
      verdict = await writePlanned(draft, steps, terms);
    }
    return verdict === "committed";
  });
}

/**
 * Plans the draft's jobs, and writes them with its other changes. The conditions of the plan are nested in those of the
 * reads, so that the response shows which conditions have failed (QT7).
 */
async function writePlanned(
  draft: Draft,
  changes: readonly TransactionOperation[],
  terms: Terms,
): Promise<"committed" | "conflict" | "stalePlan"> {
  const signal = terms.deadline.forRead();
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
  { guard, deadline }: Terms,
): Promise<Pick<TransactionResult, "succeeded" | "results">> {
  const signal = deadline.forCommit();
  const checked = transaction(steps, compares);
  if (guard === undefined) return store.write(checked, { signal });
  const [result] = (await store.write(transaction([checked], [guard]), { signal })).results;
  if (result?.kind === "transaction") return result;
  throw new AspenError("conflict", "the guard no longer holds: the lock was lost or released", NOT_APPLIED);
}
