/** Builds the transactions that add the jobs of a schedule's due occurrences, and move the schedule past them. */
import type { TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { countFitting, transaction } from "@aspenjs/store-kit/internal/primitives";
import { lastRunOf } from "../migrations/schedules.ts";
import { occurrenceHash, publicIdOf } from "../jobs/derived-ids.ts";
import { isEmpty, isUnchanged } from "../queue-keys.ts";
import { type AnyQueue, withHash } from "../queue-parts.ts";
import { type Stored, storedValue } from "../stored-job.ts";
import type { NextOccurrence } from "./cron-times.ts";
import { lastOccurrence } from "./occurrences.ts";
import type { ScheduleHeader } from "./stored-schedule.ts";

const SKIP_AFTER_MS = 60_000;
const JOBS_MAX = 100;
/** How many compares and steps of a transaction are kept free for checking and storing the schedule itself. */
const SCHEDULE_ITEMS = 8;

/** Returns the transaction that adds the jobs and moves the schedule, if that is unchanged (QC1). */
export function advance(
  queue: Pick<AnyQueue, "context" | "keys" | "storeJob">,
  { key, modRevision }: { readonly key: string; readonly modRevision: number },
  { header, payload }: Stored<ScheduleHeader>,
  nextAfter: NextOccurrence,
  nowMs: number,
): TransactionCommand {
  let atMs = header.next ?? undefined;
  if (atMs !== undefined && header.missed === "last") atMs = lastOccurrence(nextAfter, atMs, nowMs);
  if (atMs !== undefined && header.missed === "skip" && atMs < nowMs - SKIP_AFTER_MS) {
    atMs = nextAfter(nowMs - SKIP_AFTER_MS);
  }
  const jobs = [];
  for (; atMs !== undefined && atMs <= nowMs && jobs.length < JOBS_MAX; atMs = nextAfter(atMs)) {
    const hash = occurrenceHash(queue, key, atMs);
    const publicId = header.job.id && publicIdOf(header.job.id, hash);
    const settings = withHash({ ...header.job, scheduledAt: atMs, ...(publicId && { publicId }) }, hash);
    const { id } = settings;
    const { steps } = queue.storeJob(settings, payload);
    // After a wrong clock, a schedule may reach an occurrence whose job still waits, so a derived id is checked here.
    const ifFree = header.job.id === undefined ? [transaction(steps, [isEmpty(queue.keys.idPrefix(id))])] : steps;
    jobs.push({ run: { atMs, jobId: publicId ?? id }, steps: ifFree });
  }
  const added = jobs.splice(
    0,
    countFitting(jobs, (job) => job.steps, SCHEDULE_ITEMS),
  );
  const next = jobs[0]?.run.atMs ?? atMs ?? null;
  const last = added.at(-1)?.run.atMs ?? header.last;
  const store = (run = lastRunOf(header)): TransactionOperation => {
    const moved: ScheduleHeader = { ...header, next, last, record: { last, run } };
    return { kind: "set", key, value: storedValue({ header: moved, payload }) };
  };
  // With `overlap: false` all jobs have one stored id. So only the first is added, and only if that id is free.
  const move =
    header.job.id === undefined
      ? store(added.at(-1)?.run)
      : transaction([store(added[0]?.run)], [isEmpty(queue.keys.idPrefix(header.job.id))], [store()]);
  const all = [move, ...added.flatMap((job) => job.steps)];
  return transaction(all, [isUnchanged(key, modRevision)]);
}
