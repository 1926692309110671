/** Builds the transaction steps that add the jobs of a schedule's due occurrences, and move the schedule past them. */
import type { TransactionOperation } from "@aspenjs/api";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import { isEmpty } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { storedValue, type Stored } from "../stored-job.ts";
import { lastOccurrence, occurrencesOf } from "./occurrences.ts";
import { lastRunOf, type ScheduleHeader } from "./stored-schedule.ts";

const SKIP_AFTER_MS = 60_000;
const JOBS_MAX = 100;
/** How many compares and steps of a transaction are kept free for checking and storing the schedule itself. */
const SCHEDULE_ITEMS = 6;

/** @throws AspenError `invalid_request` if this process cannot compute the schedule's times */
export function advance(
  queue: Pick<AnyQueue, "context" | "keys" | "storeJob">,
  key: string,
  { header, payload }: Stored<ScheduleHeader>,
  nowMs: number,
): TransactionOperation[] {
  const nextAfter = occurrencesOf(header);
  let atMs = header.next ?? undefined;
  if (atMs !== undefined && header.missed === "last") atMs = lastOccurrence(nextAfter, atMs, nowMs);
  if (atMs !== undefined && header.missed === "skip" && atMs < nowMs - SKIP_AFTER_MS) {
    atMs = nextAfter(nowMs - SKIP_AFTER_MS);
  }
  const jobs = [];
  for (; atMs !== undefined && atMs <= nowMs && jobs.length < JOBS_MAX; atMs = nextAfter(atMs)) {
    // The id is chosen here and not by the store, so that the same write can record it in the schedule.
    const id = header.job.id ?? queue.context.uniqueId();
    const { steps } = queue.storeJob({ ...header.job, id, scheduledAt: atMs }, payload);
    jobs.push({ run: { atMs, jobId: id }, steps });
  }
  const added = jobs.splice(
    0,
    countFitting(jobs, ({ steps }) => steps, SCHEDULE_ITEMS),
  );
  const next = jobs[0]?.run.atMs ?? atMs ?? null;
  const last = added.at(-1)?.run.atMs ?? header.last;
  const store = (run = lastRunOf(header)): TransactionOperation => {
    const moved: ScheduleHeader = { ...header, next, last, record: { last, run } };
    return { kind: "set", key, value: storedValue({ header: moved, payload }) };
  };
  // With `overlap: false` all jobs have one id. So only the first is added, and only if that id is free.
  const move =
    header.job.id === undefined
      ? store(added.at(-1)?.run)
      : transaction([store(added[0]?.run)], [isEmpty(queue.keys.idPrefix(header.job.id))], [store()]);
  return [move, ...added.flatMap(({ steps }) => steps)];
}
