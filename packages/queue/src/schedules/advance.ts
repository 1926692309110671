/** Builds the transactions that add the jobs of a schedule's due occurrences, and move the schedule past them. */
import type { OperationResult, TransactionCommand, TransactionOperation } from "@aspenjs/api";
import { countFitting, transaction } from "@aspenjs/coordination-core/internal";
import { generatedId, isEmpty, isUnchanged } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { type Stored, storedValue } from "../stored-job.ts";
import type { NextOccurrence } from "./cron-times.ts";
import { lastOccurrence } from "./occurrences.ts";
import { lastRunOf, type ScheduleHeader } from "./stored-schedule.ts";

const SKIP_AFTER_MS = 60_000;
const JOBS_MAX = 100;
/** How many compares and steps of a transaction are kept free for checking and storing the schedule itself. */
const SCHEDULE_ITEMS = 8;

export interface Advance {
  /** Adds the jobs and moves the schedule, if that is unchanged (QC1). */
  readonly command: TransactionCommand;
  /**
   * Returns the write that records the id of the last job in the schedule, if the store has chosen that id. Choosing
   * ids beforehand would save this write, but a job with an id of its own costs much more to add and to end.
   */
  recordId(result: OperationResult | undefined, revision: number): TransactionCommand | undefined;
}

export function advance(
  queue: Pick<AnyQueue, "keys" | "storeJob">,
  { key, modRevision }: { readonly key: string; readonly modRevision: number },
  { header, payload }: Stored<ScheduleHeader>,
  nextAfter: NextOccurrence,
  nowMs: number,
): Advance {
  let atMs = header.next ?? undefined;
  if (atMs !== undefined && header.missed === "last") atMs = lastOccurrence(nextAfter, atMs, nowMs);
  if (atMs !== undefined && header.missed === "skip" && atMs < nowMs - SKIP_AFTER_MS) {
    atMs = nextAfter(nowMs - SKIP_AFTER_MS);
  }
  const jobs = [];
  for (; atMs !== undefined && atMs <= nowMs && jobs.length < JOBS_MAX; atMs = nextAfter(atMs)) {
    const { id, steps } = queue.storeJob({ ...header.job, scheduledAt: atMs }, payload);
    jobs.push({ run: { atMs, ...(id !== undefined && { jobId: id }) }, steps });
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
  // With `overlap: false` all jobs have one id. So only the first is added, and only if that id is free.
  const move =
    header.job.id === undefined
      ? store(added.at(-1)?.run)
      : transaction([store(added[0]?.run)], [isEmpty(queue.keys.idPrefix(header.job.id))], [store()]);
  const all = [move, ...added.flatMap((job) => job.steps)];
  return {
    command: transaction(all, [isUnchanged(key, modRevision)]),
    recordId: (result, revision) => {
      const job = result?.kind === "transaction" ? result.results.at(-1) : undefined;
      if (job?.kind !== "append") return undefined;
      return transaction([store({ atMs: last, jobId: generatedId(job.key) })], [isUnchanged(key, revision)]);
    },
  };
}
