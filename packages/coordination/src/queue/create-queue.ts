import { loadQueue } from "#platform/queue";
import type { OperationResult } from "@aspenjs/api";
import { limitArguments } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { assertOneOf, assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { AnySignal, type WaitOptions } from "../signals.ts";
import { countFitting, writeBatched } from "../transactions/write-batcher.ts";
import type { AddedJob, AddOptions } from "./job-options.ts";
import { generatedId } from "./queue-keys.ts";
import { JOB_OPTIONS, QueueParts, setParts, type NewJob } from "./queue-parts.ts";
import type { AsJson, Queue, QueueOptions, WorkOptions } from "./queue.ts";
import { definitionOf } from "./schedules/definition.ts";
import { startWorker } from "./worker/worker.ts";
import type * as OnDemand from "./on-demand.ts";

const ADD_OPTIONS = [...JOB_OPTIONS, "replace"];

export function createQueue<Job, Result>(
  context: Context,
  name: string,
  queueOptions?: QueueOptions<Job>,
): Queue<Job, Result> {
  const parts = new QueueParts(context, name, queueOptions);
  const onDemand =
    <Given extends unknown[], Value>(
      pick: (code: typeof OnDemand) => (parts: QueueParts<Job>, ...given: Given) => Promise<Value>,
    ) =>
    async (...given: Given): Promise<Value> =>
      pick(await loadQueue(context.closing, (given.at(-1) as WaitOptions | undefined)?.signal))(parts, ...given);
  const queue: Queue<Job, Result> = {
    name,
    dead: {
      list: onDemand((code) => code.listDead<Job>),
      retry: onDemand((code) => code.retryDead),
      retryAll: onDemand((code) => code.retryAllDead),
      remove: onDemand((code) => code.removeDead),
    },
    add: (job, options) => add(parts, job, options),
    addMany: (jobs, options) => addMany(parts, jobs, options),
    work: (handler, options) => startWorker(parts, handler, options as WorkOptions<Job>),
    get: onDemand((code) => code.getJob<Job, Result>),
    result: onDemand((code) => code.awaitResult<AsJson<Result>>),
    list: onDemand((code) => code.listState<Job, Result>),
    count: onDemand((code) => code.countOne),
    counts: onDemand((code) => code.countJobs),
    workers: onDemand((code) => code.listWorkers),
    remove: onDemand((code) => code.removeJob),
    cancel: onDemand((code) => code.cancelJob),
    wake: onDemand((code) => code.wakeJob),
    clear: onDemand((code) => code.clearJobs),
    pause: onDemand((code) => code.pauseQueue),
    resume: onDemand((code) => code.resumeQueue),
    isPaused: onDemand((code) => code.isPaused),
    untilEmpty: onDemand((code) => code.untilEmpty),
    schedule: async (id, options, job) => {
      const definition = definitionOf(parts, id, options, job);
      await (await loadQueue(context.closing, options.signal)).addSchedule(parts, id, definition, options.signal);
    },
    unschedule: onDemand((code) => code.removeSchedule),
    schedules: onDemand((code) => code.listSchedules),
  };
  setParts(queue, parts);
  limitArguments(queue.dead, { list: 1, retry: 2, retryAll: 1, remove: 2 });
  limitArguments(queue, { get: 2, result: 2, list: 2, count: 2, counts: 1, workers: 1, isPaused: 1, untilEmpty: 1 });
  limitArguments(queue, { add: 2, addMany: 2, remove: 2, cancel: 2, wake: 2, clear: 1, pause: 1, resume: 1 });
  return limitArguments(queue, { schedule: 3, unschedule: 2, schedules: 1 }, { work: 2 });
}

async function add<Job>(parts: QueueParts<Job>, job: Job, options: AddOptions | undefined): Promise<AddedJob> {
  assertOptions(options, ADD_OPTIONS);
  const { replace, ...others } = options ?? {};
  const { id, steps } = parts.newJob(job, options && others);
  const { signal } = others;
  const call = signal === undefined ? {} : { signal };
  if (replace !== undefined) {
    assertOneOf("replace", replace, ["waiting", "always"]);
    if (others.id === undefined || others.once === true) {
      throw new AspenError("invalid_request", "replace needs an id, and excludes once");
    }
    return (await loadQueue(signal)).replaceJob(parts, { id: others.id, steps, replace }, call);
  }
  for (;;) {
    const added = addedJob(id, (await writeBatched(parts.context, steps, signal))[0]);
    if (added.isAdded || !(await (await loadQueue(signal)).buryIfLost(parts, added.id, call))) return added;
  }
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
