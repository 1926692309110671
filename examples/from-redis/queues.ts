// This file reads BullMQ's keys itself, because BullMQ's class `Queue` writes to Redis. The keys of a queue start with
// its "base", which is the prefix and the name, as in `bull:mail`.
import type { Queue } from "aspen";
import { type Fields, translate } from "./job.ts";
import { pagesOfList, pagesOfSet } from "./redis.ts";
import { shortened } from "./report.ts";
import { type Item, receiptOf, type Run, storeOnce } from "./run.ts";
import { copySchedulers, startOf } from "./schedulers.ts";

/** The score of a delayed job is its due time multiplied by this number, plus a counter. */
const SCORES_PER_MS = 4_096;
const SETS_LEFT_BEHIND = {
  completed: "they have ended, and their ids are free in Aspen",
  failed: "they have ended, and their ids are free in Aspen; retry those that should move",
  "waiting-children": "they are parts of flows",
};

/** Returns the bases of all queues, whatever their prefix is. */
export async function findQueues({ redis, signal }: Run): Promise<Set<string>> {
  const bases = new Set<string>();
  const look = async (key: string): Promise<void> => {
    const isOfQueue = (await redis.type(key)) === "hash" && (await redis.hexists(key, "opts.maxLenEvents"));
    if (isOfQueue) bases.add(key.slice(0, -":meta".length));
  };
  for await (const keys of redis.scanStream({ match: "*:meta", count: 1_000 }) as AsyncIterable<string[]>) {
    signal.throwIfAborted();
    await Promise.all(keys.map(look));
  }
  return bases;
}

/** A worker holds a lock for each job that it runs. An idle worker cannot be seen. */
export async function assertNoWorkers({ redis, bullPrefix }: Run, bases: ReadonlySet<string>): Promise<void> {
  for (const base of [...bases].filter((each) => each.startsWith(`${bullPrefix}:`))) {
    for await (const ids of pagesOfList(redis, `${base}:active`)) {
      if ((await redis.exists(ids.map((id) => `${base}:${id}:lock`))) === 0) continue;
      throw new Error(`a worker still holds a job of ${base}; stop BullMQ's workers, or jobs would run twice`);
    }
  }
}

export async function copyQueue(run: Run, base: string): Promise<void> {
  const { aspen, redis, report, bullPrefix } = run;
  if (!base.startsWith(`${bullPrefix}:`)) {
    return report.notCopied(`queue ${base}`, "it has another prefix; run again with --bull-prefix");
  }
  const queue = aspen.queue<unknown>(base.slice(bullPrefix.length + 1));
  // BullMQ allows a colon in a prefix, and older versions also in a name, so the key does not show where the name begins.
  if (queue.name.includes(":")) report.differs(`queue ${base}`, `its name is ${queue.name}; check --bull-prefix`);
  const lastEvent = async () => (await redis.xrevrange(`${base}:events`, "+", "-", "COUNT", 1))[0]?.[0];
  const eventBefore = await lastEvent();
  await copySettings(run, base, queue);
  await copySchedulers(run, base, queue);
  for await (const page of pagesOfJobs(run, base)) {
    const items = await Promise.all(page.map((entry) => readJob(run, base, queue, entry)));
    await storeOnce(
      run,
      items.filter((item) => item !== undefined),
    );
  }
  for await (const ids of pagesOfList(redis, `${base}:active`)) {
    for (const id of ids) report.notCopied(`job ${shortened(id)} of ${base}`, "it is active, and may have run");
  }
  for (const [state, reason] of Object.entries(SETS_LEFT_BEHIND)) {
    const count = await redis.zcard(`${base}:${state}`);
    if (count > 0) report.notCopied(`${count} ${state} jobs of ${base}`, reason);
  }
  if (!run.isDryRun && (await lastEvent()) !== eventBefore) {
    throw new Error(`${base} has changed during the copy, so jobs may be missing or run twice; stop all that use it`);
  }
}

async function copySettings({ aspen, redis, report }: Run, base: string, queue: Queue<unknown>): Promise<void> {
  const { paused, concurrency, max } = await redis.hgetall(`${base}:meta`);
  if (concurrency || max) report.notCopied(`the global limits of ${base}`, "give limits to queue.work");
  if (!paused || (await aspen.has(receiptOf("pause", base)))) return;
  await queue.pause();
  await aspen.put(receiptOf("pause", base), "");
}

interface Entry {
  readonly id: string;
  readonly runAt?: number;
}

async function* pagesOfJobs({ redis }: Run, base: string): AsyncGenerator<Entry[]> {
  for (const list of ["paused", "wait"]) {
    for await (const ids of pagesOfList(redis, `${base}:${list}`)) {
      // Before version 5, BullMQ woke its workers with entries such as "0:0", which are not jobs.
      yield ids.filter((id) => !id.startsWith("0:")).map((id) => ({ id }));
    }
  }
  for await (const page of pagesOfSet(redis, `${base}:prioritized`)) yield page.map(({ id }) => ({ id }));
  for await (const page of pagesOfSet(redis, `${base}:delayed`)) {
    yield page.map(({ id, score }) => ({ id, runAt: Math.floor(score / SCORES_PER_MS) }));
  }
}

async function readJob(run: Run, base: string, queue: Queue<unknown>, entry: Entry): Promise<Item | undefined> {
  const [key, label] = [`${base}:${entry.id}`, `job ${shortened(entry.id)} of ${base}`];
  const skip = (reason: string) => run.report.notCopied(label, reason);
  const fields: Fields = await run.redis.hgetall(key);
  if (fields.timestamp === undefined) return skip("Redis no longer has its data");
  const hasChildren = await run.redis.exists(
    ["dependencies", "processed", "failed", "unsuccessful"].map((part) => `${key}:${part}`),
  );
  if (fields.parentKey || hasChildren) return skip("it is part of a flow");

  // BullMQ keeps the next occurrence of a scheduler as a job. It is copied only if Aspen's schedule began after it.
  const [, scheduler, occurrenceMs] = /^repeat:(.*):(\d+)$/s.exec(entry.id) ?? [];
  const hasStarted = Number(fields.ats ?? fields.attemptsMade) > 0;
  const isOccurrence = scheduler !== undefined && !hasStarted;
  if (isOccurrence) {
    const start = await startOf(run, base, scheduler);
    if (start === undefined) return skip("its scheduler was not copied");
    if (Number(occurrenceMs) > start.latestMs) return undefined;
    if (Number(occurrenceMs) > start.earliestMs) return skip("the schedule in Aspen may have run this occurrence");
  }
  const translated = translate(fields);
  if (translated === undefined) return skip("its data or options are not JSON");
  for (const how of translated.differences) run.report.differs(label, how);
  // With the id of the schedule's own jobs, one job waits for all missed occurrences, whichever of them is added first.
  const id = isOccurrence ? `schedule:${scheduler}` : entry.id;
  return {
    kind: "jobs",
    label,
    // The time at which the job was added tells it from a later job with the same id.
    receipt: receiptOf("job", key, fields.timestamp),
    content: fields.data ?? "",
    isTaken: async () => !isOccurrence && (await queue.get(id)) !== undefined,
    write: (tx) => tx.enqueue(queue, translated.job, { ...translated.options, ...entry, id }),
  };
}
