import { loadOnDemand } from "#platform/on-demand";
import { beforeClose, limitArguments } from "@aspenjs/api/internal";
import type { WaitOptions } from "@aspenjs/coordination-core";
import {
  AnySignal,
  assertWaitOptions,
  checkedDeadline,
  type Context,
  countFitting,
  currentHandler,
  type ResultRequest,
  startDeadline,
  withDeadline,
  writeBatched,
} from "@aspenjs/coordination-core/internal";
import { AspenError } from "@aspenjs/runtime";
import { type CallKind, inOrder, orderOf } from "./call-order.ts";
import type { AddedJob, AddOptions } from "./job-options.ts";
import { addPlanned } from "./planned-adds.ts";
import { addedJob, needsPlan, type NewJob, QueueHandle, QueueParts } from "./queue-parts.ts";
import type { AsJson, Queue, QueueOptions, WorkOptions } from "./queue.ts";
import { definitionOf } from "./schedules/definition.ts";
import { startWorker } from "./worker/worker.ts";
import type * as OnDemand from "./on-demand.ts";

const QUEUE_ARGUMENTS = {
  get: 2,
  result: 2,
  list: 2,
  count: 2,
  counts: 1,
  workers: 1,
  isPaused: 1,
  untilEmpty: 1,
  add: 2,
  addMany: 2,
  remove: 2,
  cancel: 2,
  wake: 2,
  clear: 1,
  pause: 1,
  resume: 1,
  schedule: 3,
  unschedule: 2,
  schedules: 1,
} as const;

/** Makes a page download the code that it would otherwise load at the first call that needs it. */
export function loadQueueCode(): Promise<unknown> {
  return loadOnDemand();
}

export function createQueue<Job, Result>(
  context: Context,
  name: string,
  queueOptions?: QueueOptions<Job>,
): Queue<Job, Result> {
  const parts = new QueueParts(context, name, queueOptions);
  const onDemand =
    <Given extends unknown[], Value>(
      pick: (code: typeof OnDemand) => (parts: QueueParts<Job>, ...given: Given) => Promise<Value>,
      kind: CallKind | "read" | "wait" = "read",
    ) =>
    async (...given: Given): Promise<Value> => {
      const signal = (given.at(-1) as WaitOptions | undefined)?.signal;
      const work = async (): Promise<Value> => pick(await loadOnDemand(context.closing, signal))(parts, ...given);
      if (kind === "wait") return work();
      return kind === "read"
        ? beforeClose(context.origin, work())
        : inOrder(parts, kind, given as string[], signal, work);
    };
  const awaitResult = onDemand((code) => code.awaitResult<AsJson<Result>>, "wait");
  // The deadline begins with the wait and not with the call, because a suspended job handler puts the wait off.
  const result = (id: string, options?: WaitOptions) =>
    withDeadline(context.retryClock, options, (timed) => awaitResult(id, timed));
  const get = onDemand((code) => code.getJob<Job, Result>);
  const members: Queue<Job, Result> = {
    name,
    dead: {
      list: onDemand((code) => code.listDead<Job>),
      retry: onDemand((code) => code.retryDead, "change"),
      retryAll: onDemand((code) => code.retryAllDead, "alone"),
      remove: onDemand((code) => code.removeDead, "change"),
    },
    add: (job, options) => add(parts, job, options),
    addMany: (jobs, options) => beforeClose(context.origin, addMany(parts, jobs, options)),
    work: (handler, options) => startWorker(parts, handler, options as WorkOptions<Job>),
    get,
    result: (id, options) => {
      const request = () => resultRequest(parts, { get, result }, id, options);
      return (currentHandler()?.result(request()) ?? result(id, options)) as Promise<AsJson<Result>>;
    },
    list: onDemand((code) => code.listState<Job, Result>),
    count: onDemand((code) => code.countOne),
    counts: onDemand((code) => code.countJobs),
    workers: onDemand((code) => code.listWorkers),
    remove: onDemand((code) => code.removeJob, "change"),
    cancel: onDemand((code) => code.cancelJob, "change"),
    wake: onDemand((code) => code.wakeJob, "change"),
    clear: onDemand((code) => code.clearJobs, "alone"),
    pause: onDemand((code) => code.pauseQueue, "alone"),
    resume: onDemand((code) => code.resumeQueue, "alone"),
    isPaused: onDemand((code) => code.isPaused),
    untilEmpty: onDemand((code) => code.untilEmpty, "wait"),
    schedule: async (id, options, job) => {
      const definition = definitionOf(parts, id, options, job);
      const { signal } = options;
      await inOrder(parts, "change", [id], signal, async () =>
        (await loadOnDemand(context.closing, signal)).addSchedule(parts, id, definition, signal),
      );
    },
    unschedule: onDemand((code) => code.removeSchedule, "change"),
    schedules: onDemand((code) => code.listSchedules),
  };
  const queue = Object.assign(new QueueHandle(parts), members);
  limitArguments(queue.dead, { list: 1, retry: 2, retryAll: 1, remove: 2 }, {}, context.deadlines);
  return limitArguments(queue, QUEUE_ARGUMENTS, { work: 2 }, context.deadlines);
}

function resultRequest<Job>(
  { keys }: QueueParts<Job>,
  calls: Pick<Queue<Job>, "get" | "result">,
  id: string,
  options: WaitOptions | undefined,
): ResultRequest {
  return {
    name: keys.prefix + id,
    wait: async (signal) => {
      assertWaitOptions(options);
      const any = new AnySignal(options?.signal, signal);
      return calls.result(id, { ...options, signal: any.signal }).finally(() => any.detach());
    },
    endedAtMs: async () => (await calls.get(id))?.endedAtMs,
  };
}

async function add<Job>(parts: QueueParts<Job>, given: Job, options: AddOptions | undefined): Promise<AddedJob> {
  const job = parts.newJob(given, options);
  const signal = options?.signal;
  const call = signal === undefined ? {} : { signal };
  if (needsPlan(job) || orderOf(parts)?.joinable !== undefined) return addPlanned(job, signal);
  return inOrder(parts, "add", [job.id], signal, async () => {
    for (;;) {
      const added = addedJob(job.id, (await writeBatched(parts.context, job.steps, signal))[0]);
      if (added.isAdded || !(await (await loadOnDemand(signal)).deadLetterIfLost(parts, added.id, call))) return added;
    }
  });
}

async function addMany<Job>(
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
    const results = await writeBatched(parts.context, batch.flatMap(stepsOf), any.signal);
    return batch.map(({ id }, position) => addedJob(id, results[position]));
  };
  try {
    const ids = waiting.flatMap(({ id }) => id ?? []);
    await inOrder(parts, isPlanned ? "alone" : "add", ids, any.signal, async () => {
      while (waiting.length > 0) {
        const next = await addNext();
        added.push(...next);
        waiting.splice(0, next.length);
      }
    });
  } catch (error) {
    if (added.length === 0 || !(error instanceof AspenError)) throw error;
    // Earlier writes have added some jobs, so the error must not say `not_applied`, even if the last write was refused.
    const details = { ...error.details, outcome: "unknown", addedCount: added.length };
    throw new AspenError(error.code, error.message, { details, retryable: false, cause: error });
  } finally {
    deadline?.cancel();
    any.detach();
  }
  return added;
}
