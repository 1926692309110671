/** Describes the schedules of a queue: their times, their last runs, and why they are held up. Nothing here writes. */
import type { KeyValueEntry } from "@aspenjs/kv";
import { scanPages, type WaitOptions } from "@aspenjs/store-kit";
import { assertWaitOptions, unescapeName, wholeEntry } from "@aspenjs/store-kit/internal/primitives";
import { lastRunOf } from "../migrations/schedules.ts";
import { findLive, lastUnder, shownId, stateOf } from "../jobs/find.ts";
import { blockingReasonOf } from "../jobs/blocking-reason.ts";
import type { Subject } from "../queue-counts.ts";
import { prefixRange } from "../queue-keys.ts";
import type { Schedule } from "../queue.ts";
import { AHEAD_MS_MAX } from "./occurrences.ts";
import { noScheduleError, type ScheduleHeader, scheduleOf } from "./stored-schedule.ts";

/** How late an occurrence must be to show that no process adds jobs. A scheduler that polls may need this long. */
const OVERDUE_MS = 60_000;
/** How many schedules are described concurrently. Each one with `overlap: false` needs reads of its own. */
const READS_AT_A_TIME = 64;

/** What all schedules of a queue have in common. */
interface QueueState {
  readonly nowMs: number;
  readonly isPaused: boolean;
  readonly hasWorker: boolean;
}

export async function listSchedules(queue: Subject, options?: WaitOptions): Promise<Schedule[]> {
  assertWaitOptions(options);
  const schedules: Schedule[] = [];
  // The time is read before the schedules, so that a slow listing does not make them seem overdue.
  const state = await readQueueState(queue, options);
  const range = prefixRange(queue.keys.schedules);
  for await (const { entries } of scanPages(queue.context.store, { range }, options)) {
    for (let start = 0; start < entries.length; start += READS_AT_A_TIME) {
      const some = entries.slice(start, start + READS_AT_A_TIME).map((entry) => describe(queue, entry, state, options));
      schedules.push(...(await Promise.all(some)).filter((schedule) => schedule !== undefined));
    }
  }
  return schedules;
}

async function readQueueState(queue: Subject, options?: WaitOptions): Promise<QueueState> {
  const { context, keys } = queue;
  const [clusterMs, paused, worker] = await Promise.all([
    context.store.clusterTime?.(options),
    lastUnder(queue, keys.paused, options),
    lastUnder(queue, keys.workers, options),
  ]);
  return {
    nowMs: clusterMs ?? context.clock.wallMs(),
    isPaused: paused !== undefined,
    hasWorker: worker !== undefined,
  };
}

async function describe(
  queue: Subject,
  listed: KeyValueEntry,
  state: QueueState,
  options?: WaitOptions,
): Promise<Schedule | undefined> {
  const entry = await wholeEntry(queue.context.store, listed, options);
  if (entry === undefined) return undefined;
  const header = scheduleOf(entry.value)?.header;
  if (header === undefined) throw noScheduleError(entry.key);
  const { cron, timeZone, everyMs, job } = header;
  const live = job.id === undefined ? undefined : await findLive(queue, job.id, options);
  const lastRun = lastRunOf(header, live);
  let heldUp = whyHeldUp(header, state);
  if (heldUp === undefined && live !== undefined) {
    const waitsFor = await blockingReasonOf(queue, live, options);
    heldUp = { kind: "overlap", jobId: shownId(live), state: stateOf(queue, live), ...(waitsFor && { waitsFor }) };
  }
  return {
    id: unescapeName(entry.key.slice(queue.keys.schedules.length)),
    cron,
    timeZone,
    ...(everyMs !== undefined && { everyMs }),
    nextAtMs: header.next ?? undefined,
    ...(lastRun && { lastRun }),
    ...(heldUp && { heldUp }),
  };
}

function whyHeldUp({ next, last }: ScheduleHeader, { nowMs, isPaused, hasWorker }: QueueState): Schedule["heldUp"] {
  if (isPaused) return { kind: "paused" };
  if (last > nowMs + AHEAD_MS_MAX) return { kind: "wrongClock" };
  if (next !== null && next < nowMs - OVERDUE_MS) return { kind: "overdue" };
  return hasWorker ? undefined : { kind: "noWorker" };
}
