import { loadOnDemand } from "#platform/on-demand";
import { keepUnproxied } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { publicObject } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  assertWaitOptions,
  type Context,
  currentHandler,
  type ResultRequest,
  withDeadline,
} from "@aspenjs/store-kit/internal/primitives";
import { addOne } from "./calls/add-groups.ts";
import { addMany } from "./calls/add-many.ts";
import { type Concern, CONCERNS, enter, inOrder, isFree, isInWaitQueue, orderOf } from "./calls/queue-order.ts";
import type { JobInfo } from "./job-info.ts";
import { DEAD_METHODS, QUEUE_METHODS } from "./queue-methods.ts";
import { QueueHandle, QueueParts, type AnyQueue } from "./queue-parts.ts";
import type { Queue, QueueCounts, QueueOptions, StoredResult, WorkOptions } from "./queue.ts";
import { definitionOf } from "./schedules/definition.ts";
import { startWorker } from "./worker/worker.ts";
import type * as OnDemand from "./on-demand.ts";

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
      concernOf: (first: string) => Concern,
    ) =>
    async (...given: Given): Promise<Value> => {
      const signal = (given.at(-1) as WaitOptions | undefined)?.signal;
      const work = async (): Promise<Value> => pick(await loadOnDemand(context.closing, signal))(parts, ...given);
      assertWaitOptions({ signal });
      return inOrder(parts, concernOf(given[0] as string), signal, work);
    };
  const awaitResult = onDemand((code) => code.awaitResult<StoredResult<Result>>, CONCERNS.awaitJob);
  const result = (id: string, options?: WaitOptions, onPending?: () => void) =>
    waitForResult(parts, options, (timed) => awaitResult(id, onPending, timed));
  const get = onDemand((code) => code.getJob<Job, StoredResult<Result>>, CONCERNS.readJob);
  const countOne = onDemand((code) => code.countOne, CONCERNS.readState);
  const members: Queue<Job, Result> = {
    name,
    dead: {
      list: onDemand((code) => code.listDead<Job>, CONCERNS.readState),
      retry: onDemand((code) => code.retryDead, CONCERNS.changeJob),
      retryAll: onDemand((code) => code.retryAllDead, CONCERNS.changeAll),
      remove: onDemand((code) => code.removeDead, CONCERNS.changeJob),
    },
    add: async (job, options) => addOne(parts.newJob(job, options), options?.signal),
    addMany: (...[jobs, options]: Parameters<Queue<Job>["addMany"]>) =>
      context.keyspace.delayClose(addMany(parts, jobs, options)),
    work: (handler, options) => startWorker(parts, handler, options as WorkOptions<Job>),
    get,
    result: (id, options) => {
      const request = () => resultRequest(parts, { get, result }, id, options);
      return (currentHandler()?.result(request()) ?? result(id, options)) as Promise<StoredResult<Result>>;
    },
    list: onDemand((code) => code.listState<Job, StoredResult<Result>>, CONCERNS.readState),
    // If an `add` is pending, `counts` is cheaper than `countOne`, because later calls of `add` need not wait for its
    // response.
    count: async (state, options) =>
      isInWaitQueue(state) && !isFree(parts, CONCERNS.count())
        ? (await counts(parts, options))[state]
        : countOne(state, options),
    counts: (options) => counts(parts, options),
    workers: onDemand((code) => code.listWorkers, CONCERNS.readWorkers),
    remove: onDemand((code) => code.removeJob, CONCERNS.changeJob),
    cancel: onDemand((code) => code.cancelJob, CONCERNS.changeJob),
    wake: onDemand((code) => code.wakeJob, CONCERNS.changeJob),
    clear: onDemand((code) => code.clearJobs, CONCERNS.changeAll),
    pause: onDemand((code) => code.pauseQueue, CONCERNS.changeAll),
    resume: onDemand((code) => code.resumeQueue, CONCERNS.changeAll),
    isPaused: onDemand((code) => code.isPaused, CONCERNS.readPause),
    untilEmpty: onDemand((code) => code.untilEmpty, CONCERNS.awaitAll),
    schedule: async (id, options, job) => {
      const definition = definitionOf(parts, id, options, job);
      const { signal } = options;
      await inOrder(parts, CONCERNS.changeSchedule(id), signal, async () =>
        (await loadOnDemand(context.closing, signal)).addSchedule(parts, id, definition, signal),
      );
    },
    unschedule: onDemand((code) => code.removeSchedule, CONCERNS.changeSchedule),
    schedules: onDemand((code) => code.listSchedules, CONCERNS.readSchedules),
  };
  const dead = publicObject(DEAD_METHODS, members.dead, context.methodScope("queue.dead", name));
  const methods = publicObject<Queue<Job, Result>>(QUEUE_METHODS, members, context.methodScope("queue", name));
  return keepUnproxied(Object.assign(new QueueHandle(parts), methods, { dead }));
}

/** The deadline and the span begin with the wait and not with the call, because a job handler puts it off or replays it. */
function waitForResult<Value>(
  { context, name }: AnyQueue,
  options: WaitOptions | undefined,
  wait: (timed: WaitOptions | undefined) => Promise<Value>,
): Promise<Value> {
  const call = (): Promise<Value> => withDeadline(context.retryClock, options, wait);
  return context.keyspace.environment.tracer?.call({ operation: "queue.result", queue: name }, call) ?? call();
}

function resultRequest<Job>(
  { keys }: QueueParts<Job>,
  calls: {
    get(id: string): Promise<Pick<JobInfo, "endedAtMs"> | undefined>;
    result(id: string, options: WaitOptions, onPending?: () => void): Promise<unknown>;
  },
  id: string,
  options: WaitOptions | undefined,
): ResultRequest {
  return {
    name: keys.prefix + id,
    wait: async (signal, onPending) => {
      assertWaitOptions(options);
      const any = new AnySignal(options?.signal, signal);
      return calls.result(id, { ...options, signal: any.signal }, onPending).finally(() => any.detach());
    },
    endedAtMs: async () => (await calls.get(id))?.endedAtMs,
  };
}

/** The counts come from a transaction, so they share a round trip with the additions before and after them. */
async function counts(queue: AnyQueue, options: WaitOptions | undefined): Promise<QueueCounts> {
  assertWaitOptions(options);
  const { keyspace, closing } = queue.context;
  const { keepsOrder } = keyspace.pipeline;
  const signal = options?.signal;
  const place = enter(queue, CONCERNS.count());
  const work = async (): Promise<QueueCounts> => {
    const counting = (await loadOnDemand(closing, signal)).countJobs(queue, options);
    if (keepsOrder) place.noteSent();
    return counting;
  };
  return keyspace.delayClose(orderOf(queue).run(place, { signal, mayOverlap: keepsOrder }, work));
}
