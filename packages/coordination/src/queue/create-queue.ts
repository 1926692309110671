import type { OperationResult } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { AnySignal, type WaitOptions } from "../signals.ts";
import { countFitting, transaction, writeBatched } from "../transactions/write-batcher.ts";
import { createDeadLetters } from "./dead-letters.ts";
import { follow } from "./follow.ts";
import type { AddedJob } from "./job-options.ts";
import { countJobs } from "./queue-counts.ts";
import { generatedId, prefixRange } from "./queue-keys.ts";
import { QueueParts, setParts, type NewJob } from "./queue-parts.ts";
import type { Queue, QueueOptions } from "./queue.ts";
import { createSchedules } from "./schedules/schedules.ts";
import { jobOf } from "./stored-job.ts";
import { startWorker } from "./worker/worker.ts";

export function createQueue<Job>(context: Context, name: string, queueOptions?: QueueOptions<Job>): Queue<Job> {
  const parts = new QueueParts(context, name, queueOptions);
  const queue: Queue<Job> = {
    name,
    dead: createDeadLetters(parts),
    add: async (job, options) => {
      const { id, steps } = parts.newJob(job, options);
      const [result] = await writeBatched(context, steps, options?.signal);
      return addedJob(id, result);
    },
    addMany: (jobs, options) => addMany(parts, jobs, options),
    work: (handler, options) => startWorker(parts, handler, options),
    remove: (id, options) => remove(parts, id, options),
    counts: (options) => countJobs(parts, options),
    untilEmpty: (options) => untilEmpty(parts, options),
    ...createSchedules(parts),
  };
  setParts(queue, parts);
  return queue;
}

function addedJob(id: string | undefined, result: OperationResult | undefined): AddedJob {
  if (result?.kind === "append") return { id: generatedId(result.key), isAdded: true };
  assert(id !== undefined && result?.kind === "transaction", "a job with an id is added by a nested transaction");
  return { id, isAdded: result.succeeded };
}

async function addMany<Job>(
  parts: QueueParts<Job>,
  jobs: readonly Job[],
  options: Parameters<Queue<Job>["addMany"]>[1],
): Promise<AddedJob[]> {
  if (!Array.isArray(jobs)) throw new AspenError("invalid_request", "addMany takes an array of jobs");
  const isShared = typeof options !== "function";
  if (isShared) assertOptions(options, ["delayMs", "runAt", "priority", "group", "attempts", "backoff", "signal"]);
  // All are checked before the first is written.
  const signals = new Set<AbortSignal | undefined>();
  const waiting: NewJob[] = Array.from(jobs as readonly Job[], (job, position) => {
    const own = isShared ? options : options(job, position);
    signals.add(own?.signal);
    return parts.newJob(job, own);
  });
  const any = new AnySignal(...signals);
  const added: AddedJob[] = [];
  const stepsOf = ({ steps }: NewJob) => steps;
  try {
    while (waiting.length > 0) {
      const batch = waiting.splice(0, countFitting(waiting, stepsOf));
      const results = await writeBatched(parts.context, batch.flatMap(stepsOf), any.signal);
      added.push(...batch.map(({ id }, position) => addedJob(id, results[position])));
    }
  } catch (error) {
    if (added.length === 0 || !(error instanceof AspenError)) throw error;
    // The outcome of the last write is not that of the call.
    const details = { ...error.details, outcome: "unknown", addedCount: added.length };
    throw new AspenError(error.code, error.message, { details, retryable: false, cause: error });
  } finally {
    any.detach();
  }
  return added;
}

async function remove<Job>({ context, keys }: QueueParts<Job>, id: string, options?: WaitOptions): Promise<boolean> {
  assertOptions(options, ["signal"]);
  const lookUp = { kind: "scan", range: prefixRange(keys.idPrefix(id)), limit: 1 } as const;
  let [idEntry] = (await context.store.scan({ range: lookUp.range, limit: 1 }, options)).entries;
  for (;;) {
    const removals = keys.remove(id, idEntry?.key, idEntry === undefined ? {} : jobOf(idEntry.value).header);
    const { results } = await context.store.write(transaction([...removals, lookUp]), options);
    if (results.some((result) => result.kind === "transaction" && result.succeeded)) return true;
    const found = results.at(-1);
    assert(found?.kind === "scan", "a step has a result of its kind");
    if (found.entries[0] === undefined || found.entries[0].key === idEntry?.key) return false;
    // A retry has given the job another key in the meantime.
    [idEntry] = found.entries;
  }
}

/** Watches only the job that is last in line, so that a busy queue does not report all its changes. */
async function untilEmpty<Job>({ context, keys }: QueueParts<Job>, options?: WaitOptions): Promise<void> {
  assertOptions(options, ["signal"]);
  const any = new AnySignal(options?.signal, context.closing);
  const { signal } = any;
  try {
    await follow(context, signal, {
      read: async () => {
        const request = { range: prefixRange(keys.jobs), limit: 1, reverse: true, keysOnly: true };
        const { entries, revision } = await context.store.scan(request, { signal });
        const key = entries[0]?.key;
        return key === undefined ? undefined : { filter: { kind: "key", key }, fromRevision: revision + 1 };
      },
      onBatch: () => "read",
    });
  } finally {
    any.detach();
  }
}
