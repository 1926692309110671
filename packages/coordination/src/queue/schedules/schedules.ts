import { loadCron } from "#platform/cron";
import { scanAll } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assertOneOf, assertOptions, wholeMs } from "../../arguments.ts";
import { escapeName, unescapeName } from "../../names.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { wholeEntry } from "../../whole-entry.ts";
import { warnOf } from "../problems.ts";
import { prefixRange } from "../queue-keys.ts";
import type { AnyQueue, QueueParts } from "../queue-parts.ts";
import type { IntervalOptions, Queue, Schedule, ScheduleOptions } from "../queue.ts";
import { storedValue, type Stored } from "../stored-job.ts";
import { assertCronTexts, isAhead, occurrencesOf } from "./occurrences.ts";
import { releaseScheduler, useScheduler } from "./scheduler.ts";
import { scheduleOf, type ScheduleHeader } from "./stored-schedule.ts";

const OPTIONS = [
  "cron",
  "everyMs",
  "overlap",
  "timeZone",
  "missed",
  "priority",
  "group",
  "attempts",
  "backoff",
  "signal",
];
/** Every worker keeps all schedules of its queue in memory. */
const JOB_BYTES_MAX = 32 * 1_024;

export function createSchedules<Job>(
  parts: QueueParts<Job>,
): Pick<Queue<Job>, "schedule" | "unschedule" | "schedules"> {
  const { context, keys, name } = parts;
  const keyOf = (id: string): string => keys.schedules + escapeName("the id of a schedule", id);
  return {
    schedule: async (id, options, job) => {
      await define(parts, keyOf(id), definitionOf(parts, id, options, job), options.signal);
      useScheduler(parts, id, (error) => warnOf(name, "a schedule has stopped", error));
    },
    unschedule: async (id, options) => {
      assertOptions(options, ["signal"]);
      const { deletedCount } = await context.store.write({ kind: "delete", key: keyOf(id) }, options);
      await releaseScheduler(parts, id);
      return deletedCount > 0;
    },
    schedules: async (options) => {
      assertOptions(options, ["signal"]);
      const schedules: Schedule[] = [];
      for await (const listed of scanAll(context.store, { range: prefixRange(keys.schedules) }, options)) {
        const entry = await wholeEntry(context.store, listed, options);
        if (entry === undefined) continue;
        const { key, value } = entry;
        const header = scheduleOf(value)?.header;
        if (header === undefined) {
          throw new AspenError("unsupported", `the key "${key}" does not hold a schedule; delete it`, {
            details: { key },
          });
        }
        const id = unescapeName(key.slice(keys.schedules.length));
        const { cron, timeZone, everyMs } = header;
        schedules.push({
          id,
          cron,
          timeZone,
          ...(everyMs !== undefined && { everyMs }),
          nextAtMs: header.next ?? undefined,
        });
      }
      return schedules;
    },
  };
}

type Definition = Stored<Omit<ScheduleHeader, "next" | "last">>;

/** A copy of the arguments, so that the caller may change them while the call waits. */
function definitionOf<Job>(
  parts: QueueParts<Job>,
  id: string,
  options: Partial<ScheduleOptions & IntervalOptions>,
  job: Job,
): Definition {
  assertOptions(options, OPTIONS);
  const { cron = "", everyMs: givenMs, timeZone = "UTC", overlap = true, ...others } = options ?? {};
  const { missed = overlap && givenMs === undefined ? "all" : "last", ...jobOptions } = others;
  const everyMs = givenMs === undefined ? undefined : wholeMs("everyMs", givenMs, 1);
  if (everyMs === undefined) assertCronTexts(cron, timeZone);
  else if (cron !== "" || timeZone !== "UTC") {
    throw new AspenError("invalid_request", "everyMs excludes cron and timeZone");
  }
  assertOneOf("missed", missed, ["all", "last", "skip"]);
  assertOneOf("overlap", overlap, [true, false]);
  const times = everyMs === undefined ? { cron } : { cron: `@every ${everyMs}ms`, everyMs };
  return {
    header: {
      ...times,
      timeZone,
      missed,
      job: parts.settingsOf(overlap ? jobOptions : { ...jobOptions, id: `schedule:${id}` }),
    },
    payload: new Uint8Array(parts.payloadOf(job, JOB_BYTES_MAX)),
  };
}

async function define(
  { context }: AnyQueue,
  key: string,
  { header: settings, payload }: Definition,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { store, clock } = context;
  const { cron, timeZone } = settings;
  const call = signal === undefined ? {} : { signal };
  const nextAfter = occurrencesOf(await loadCron(signal, context.closing), settings);
  for (;;) {
    const { entry } = await store.get({ key }, call);
    const clusterMs = await store.clusterTime?.(call);
    const stored = entry === undefined ? undefined : scheduleOf(entry.value)?.header;
    const isSame = stored?.cron === cron && stored.timeZone === timeZone;
    const before = stored && isAhead(nextAfter, isSame ? stored.next : stored.last, clusterMs) ? undefined : stored;
    const last = before?.last ?? 0;
    // The same times keep their position, so a restart neither skips an occurrence nor repeats one.
    const next = before && isSame ? before.next : nextAfter(Math.max(last, clusterMs ?? clock.wallMs()));
    if (next === undefined) {
      throw new AspenError("invalid_request", `the cron expression "${cron}" has no future occurrence`);
    }
    const step = { kind: "set", key, value: storedValue({ header: { ...settings, next, last }, payload }) } as const;
    // Every copy of a service defines its schedules at its start. Writes would conflict, and wake all workers.
    if (entry?.value.length === step.value.length && entry.value.every((byte, at) => byte === step.value[at])) return;
    const isUnchanged = { key, target: "modRevision", operator: "=", number: entry?.modRevision ?? 0 } as const;
    if ((await store.write(transaction([step], [isUnchanged]), call)).succeeded) return;
  }
}
