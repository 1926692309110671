/** The calls of a queue that only read. */
import { compareKeys, type KeyValueEntry, limits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import {
  assertInteger,
  assertOneOf,
  assertWaitOptions,
  entriesUnder,
  jsonOrNothing,
} from "@aspenjs/store-kit/internal/primitives";
import { JOB_STATES, type JobInfo, type JobPage, type JobState, type WorkerInfo } from "../job-info.ts";
import { countState, spanOf, spansOf, type Subject } from "../queue-counts.ts";
import { prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue, QueueParts } from "../queue-parts.ts";
import type { Queue } from "../queue.ts";
import type { JobHeader } from "../stored-job.ts";
import {
  attemptsOf,
  findEnded,
  findLive,
  type Found,
  foundAt,
  infoOf,
  isBack,
  lastUnder,
  stateOf,
  workerOf,
} from "./find.ts";
import { delayOf, blockingReasonOf, stepsOf } from "./blocking-reason.ts";
import { dataPrefix } from "./job-steps.ts";
import { followJobs } from "./job-waits.ts";
import { jobKeyOf, readSuspensions, suspensionsPrefix, withSuspension } from "./suspensions.ts";
import { sleepsInWaitQueue, sleepsInWorker } from "./sleeps.ts";
import { findSuccessor, isSuccessorId } from "./successors.ts";

const LIST_LIMIT_DEFAULT = 100;

export async function getJob<Job, Result>(
  queue: QueueParts<Job>,
  id: string,
  options?: WaitOptions,
): Promise<JobInfo<Job, Result> | undefined> {
  assertWaitOptions(options);
  const live = await findLive(queue, id, options);
  const found = live === undefined ? await findEnded(queue, id, options) : { ...live, state: stateOf(queue, live) };
  if (found === undefined) return (await isBack(queue, id, options)) ? getJob(queue, id, options) : undefined;
  const [info, waitsFor, steps, next] = await Promise.all([
    describe<Job, Result>(queue, found, found.state, options),
    live && blockingReasonOf(queue, live, options),
    live !== undefined || found.state === "dead" ? stepsOf(queue, found, options) : [],
    live?.header.id === undefined ? undefined : findSuccessor(queue, live.id, options),
  ]);
  const successor = next && infoOf<Job, Result>(queue, next.id, "waiting", next);
  return {
    ...info,
    ...(waitsFor && { waitsFor }),
    ...(steps.length > 0 && { steps }),
    ...(successor && { successor }),
  };
}

/** Returns the job's header, with the number, start time and progress of a running attempt added. */
export async function currentHeader(
  { context, keys }: Subject,
  found: Found,
  options?: WaitOptions,
): Promise<JobHeader> {
  const { key } = found.entry;
  const header = { ...found.header, used: attemptsOf(keys, found) };
  if (!key.startsWith(keys.active) || found.suspensionRecord !== undefined) return header;
  const { entry } = await context.store.get(
    { key: `${dataPrefix(keys, header.origin ?? stampIn(key))}status` },
    options,
  );
  return { ...header, startedAt: undefined, ...(entry && (jsonOrNothing(entry.value) as object)) };
}

async function describe<Job, Result>(
  queue: QueueParts<Job>,
  found: Found,
  state: JobState,
  options?: WaitOptions,
): Promise<JobInfo<Job, Result>> {
  const { keys } = queue;
  const { id, entry, payload } = found;
  const readSleeps = state === "delayed" ? sleepsInWaitQueue : state === "active" ? sleepsInWorker : undefined;
  const [header, sleeps = []] = await Promise.all([
    currentHeader(queue, found, options),
    readSleeps?.(queue, found, options),
  ]);
  return {
    ...infoOf<Job, Result>(queue, id, state, { header, payload }),
    worker: state === "active" ? workerOf(keys, entry.key) : undefined,
    ...(state === "delayed" && { waitsFor: delayOf(header) }),
    ...(sleeps.length > 0 && { sleeps }),
  };
}

export async function listState<Job, Result>(
  queue: QueueParts<Job>,
  state: JobState,
  options: Parameters<Queue<Job>["list"]>[1] = {},
): Promise<JobPage<Job, Result>> {
  assertOneOf("the state", state, JOB_STATES);
  assertWaitOptions(options, ["limit", "after"]);
  const { context, keys } = queue;
  const { limit = LIST_LIMIT_DEFAULT, after, ...call } = options;
  assertInteger("the limit", limit, 1, limits.scanLimitMax);
  if (after !== undefined && !(typeof after === "string" && after.startsWith(keys.prefix))) {
    throw new AspenError("invalid_request", "after must be the next of a page of this queue");
  }
  const reverse = state === "completed" || state === "cancelled";
  const entries: KeyValueEntry[] = [];
  // A job that is suspended in memory is listed by its suspension record, and is skipped among the active jobs.
  const spans = [
    ...(await spansOf(queue, state, call)),
    ...(state === "delayed" ? [spanOf(suspensionsPrefix(keys))] : []),
  ];
  const skipped = state === "active" ? await readSuspensions(queue, keys.active, call) : new Map();
  for (let { start, end } of spans) {
    if (after !== undefined && reverse && compareKeys(after, end) < 0) end = after;
    if (after !== undefined && !reverse && compareKeys(after, start) >= 0) start = `${after}\u0000`;
    if (entries.length > limit || compareKeys(start, end) >= 0) continue;
    const request = {
      range: spanOf(start, end),
      reverse,
      pageEntries: Math.min(limit + 1 + skipped.size, limits.scanLimitMax),
    };
    for await (const entry of scanAll(context.store, request, call)) {
      if (!isSuccessorId(keys, entry.key) && !skipped.has(entry.key) && entries.push(entry) > limit) break;
    }
  }
  const jobs: JobInfo<Job, Result>[] = [];
  for (const entry of entries.slice(0, limit)) {
    const suspensionRecord = entry.key.startsWith(suspensionsPrefix(keys)) ? entry : undefined;
    const own =
      suspensionRecord === undefined ? entry : await lastUnder(queue, jobKeyOf(keys, suspensionRecord.key), call);
    if (own !== undefined) {
      jobs.push(await describe(queue, withSuspension(await foundAt(queue, own, call), suspensionRecord), state, call));
    }
  }
  return { jobs, next: entries.length > limit ? entries[limit - 1]?.key : undefined };
}

export function countOne(queue: Subject, state: JobState, options?: WaitOptions): Promise<number> {
  assertOneOf("the state", state, JOB_STATES);
  assertWaitOptions(options);
  return countState(queue, state, options);
}

export async function isPaused(queue: Subject, options?: WaitOptions): Promise<boolean> {
  assertWaitOptions(options);
  return (await lastUnder(queue, queue.keys.paused, options)) !== undefined;
}

export async function listWorkers({ context, keys }: Subject, options?: WaitOptions): Promise<WorkerInfo[]> {
  assertWaitOptions(options);
  const read = async (prefix: string): Promise<Map<string, Partial<WorkerInfo>>> => {
    const entries = await entriesUnder(context.store, prefix, options);
    return new Map(
      entries.map(({ key, value }) => [key.slice(prefix.length), { ...(jsonOrNothing(value) as object) }]),
    );
  };
  const [workers, totals] = await Promise.all([read(keys.workers), read(keys.totals)]);
  return [...workers].map(([id, { label = "", host, pid, concurrency = 0 }]) => {
    const { completed = 0, failed = 0 } = totals.get(id) ?? {};
    return {
      id,
      label,
      ...(typeof host === "string" && typeof pid === "number" && { host, pid }),
      concurrency,
      completed,
      failed,
    };
  });
}

/**
 * Waits until the queue has no jobs. It watches only the last key, so that it does not receive all changes of a busy
 * queue.
 */
export function untilEmpty({ context, keys }: AnyQueue, options?: WaitOptions): Promise<void> {
  assertWaitOptions(options);
  return followJobs(context, options?.signal, {
    read: async () => {
      const request = { range: prefixRange(keys.jobs), limit: 1, reverse: true, keysOnly: true };
      const { entries, revision } = await context.store.scan(request, options);
      return entries[0] && { key: entries[0].key, revision };
    },
  });
}
