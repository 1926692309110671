import type { Queue } from "aspen";
import { type Fields, translate } from "./job.ts";
import { pagesOfSet } from "./redis.ts";
import { isRefusal, receiptOf, type Run } from "./run.ts";

/** The receipt of a scheduler. Its schedule in Aspen began between these times, and runs all later occurrences. */
interface Start {
  readonly earliestMs: number;
  readonly latestMs: number;
}

export function startOf({ aspen }: Run, base: string, id: string): Promise<Start | undefined> {
  return aspen.json<Start>().get(receiptOf("scheduler", base, id));
}

export async function copySchedulers(run: Run, base: string, queue: Queue<unknown>): Promise<void> {
  const { aspen, redis, report } = run;
  const taken = new Set((await queue.schedules()).map(({ id }) => id));
  const copy = async (id: string, nextMs: number): Promise<void> => {
    const label = `scheduler ${id} of ${base}`;
    const putReceipt = async (earliestMs: number) =>
      aspen.json<Start>().put(receiptOf("scheduler", base, id), { earliestMs, latestMs: await nowMs(run) });
    const start = await startOf(run, base, id);
    if (start === undefined ? taken.has(id) : start.earliestMs === 0) {
      if (start === undefined) await putReceipt(0);
      return report.notCopied(label, "Aspen had one with this name already");
    }
    if (start !== undefined) return report.count("copied earlier");

    const fields: Fields = await redis.hgetall(`${base}:repeat:${id}`);
    const earliestMs = await nowMs(run);
    const [times, translated] = [timesOf(fields, run.timeZone, earliestMs), translate(fields)];
    if (typeof times === "string") return report.notCopied(label, times);
    if (translated === undefined) return report.notCopied(label, "its data or options are not JSON");
    try {
      // BullMQ runs one job for all the occurrences that pass while no worker runs.
      await queue.schedule(id, { ...times, ...translated.options, overlap: false }, translated.job);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      return report.notCopied(label, error.message);
    }
    await putReceipt(earliestMs);
    report.count("schedulers");
    for (const how of translated.differences) report.differs(label, how);
    const offsetMs = times.everyMs === undefined ? 0 : nextMs % times.everyMs;
    if (offsetMs > 0) report.differs(label, `it runs at the multiples of its interval, not ${offsetMs} ms after them`);
  };
  for await (const page of pagesOfSet(redis, `${base}:repeat`)) {
    for (const { id, score } of page) {
      run.signal.throwIfAborted();
      await copy(id, score);
    }
  }
}

/** Schedules follow the clocks of the cluster, from which this machine's clock may differ. */
async function nowMs({ aspen }: Run): Promise<number> {
  return (await aspen.store.clusterTime?.()) ?? Date.now();
}

/** Returns the times of the schedule, or the reason why it cannot be copied. */
function timesOf(fields: Fields, defaultZone: string | undefined, atMs: number) {
  // Only a job scheduler has `ic`, the count of its iterations. A repeatable job keeps its data elsewhere.
  if (fields.ic === undefined) return "it is a legacy repeatable job; define it with queue.schedule";
  if (fields.limit || fields.endDate) return "a schedule has no limit and no endDate";
  if (Number(fields.startDate) > atMs) return "a schedule has no startDate";
  if (fields.pattern === undefined) return { everyMs: Number(fields.every) };
  const timeZone = fields.tz ?? defaultZone;
  if (timeZone === undefined) return "it follows the time zone of BullMQ's workers; run again with --time-zone";
  return { cron: fields.pattern, timeZone };
}
