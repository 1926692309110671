import { loadOnDemand } from "#platform/on-demand";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import {
  AnySignal,
  assertWaitOptions,
  checkedDeadline,
  countFitting,
  startDeadline,
  transaction,
} from "@aspenjs/store-kit/internal/primitives";
import type { AddedJob } from "../job-options.ts";
import { addedJob, needsPlan, type NewJob, type QueueParts } from "../queue-parts.ts";
import type { Queue } from "../queue.ts";
import { addTogether } from "./add-groups.ts";
import { inOrder, namesOfAdding } from "./queue-order.ts";

export async function addMany<Job>(
  parts: QueueParts<Job>,
  jobs: readonly Job[],
  options: Parameters<Queue<Job>["addMany"]>[1],
): Promise<AddedJob[]> {
  if (!Array.isArray(jobs)) throw new AspenError("invalid_request", "addMany takes an array of jobs");
  const isShared = typeof options !== "function";
  if (isShared) assertWaitOptions(options, ["delayMs", "runAt", "priority", "group", "attempts", "backoff"]);
  // All jobs are validated before the first is written.
  const signals = new Set<AbortSignal | undefined>();
  let deadlineMs = Infinity;
  const waiting: NewJob[] = Array.from(jobs as readonly Job[], (job, position) => {
    const own = isShared ? options : options(job, position);
    signals.add(own?.signal);
    if (own?.deadlineMs !== undefined) deadlineMs = Math.min(deadlineMs, checkedDeadline(own.deadlineMs));
    return parts.newJob(job, own);
  });
  // If the jobs have options of their own, the first of their signals and deadlines ends the whole call.
  const deadline = deadlineMs === Infinity ? undefined : startDeadline(parts.context.retryClock, deadlineMs);
  const any = new AnySignal(deadline?.signal, ...signals);
  const added: AddedJob[] = [];
  const stepsOf = ({ steps }: NewJob) => steps;
  const isPlanned = waiting.some(needsPlan);
  const addNext = async (): Promise<AddedJob[]> => {
    if (isPlanned) return (await loadOnDemand(any.signal)).addFirstJobs(waiting, { signal: any.signal });
    const batch = waiting.slice(0, countFitting(waiting, stepsOf));
    throwIfAborted(any.signal);
    throwIfAborted(parts.context.closing);
    const { results } = await parts.context.store.write(transaction(batch.flatMap(stepsOf)), { signal: any.signal });
    return batch.map(({ id }, position) => addedJob(id, results[position]));
  };
  try {
    if (waiting.length === 0) return [];
    if (!isPlanned && countFitting(waiting, stepsOf) === waiting.length) {
      return await addTogether(parts, waiting, any.signal);
    }
    await inOrder(parts, { access: "write", names: namesOfAdding(waiting) }, any.signal, async () => {
      while (waiting.length > 0) {
        const next = await addNext();
        added.push(...next);
        waiting.splice(0, next.length);
      }
    });
  } catch (error) {
    if (added.length === 0 || !(error instanceof AspenError)) throw error;
    // Earlier writes have added some jobs, so the error must not say `not_applied`, even if the last write was
    // rejected.
    const details = { ...error.details, outcome: "unknown", addedCount: added.length };
    throw new AspenError(error.code, error.message, { details, retryable: false, cause: error });
  } finally {
    deadline?.cancel();
    any.detach();
  }
  return added;
}
