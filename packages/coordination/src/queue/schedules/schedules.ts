import { loadCron } from "#platform/cron";
import { scanAll } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assertOptions } from "../../arguments.ts";
import { escapeName, unescapeName } from "../../names.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { wholeEntry } from "../../whole-entry.ts";
import { warnOf } from "../problems.ts";
import { prefixRange } from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import type { Queue, Schedule, ScheduleOptions } from "../queue.ts";
import { storedValue } from "../stored-job.ts";
import { assertCronTexts, isAhead, occurrencesOf } from "./occurrences.ts";
import { releaseScheduler, useScheduler } from "./scheduler.ts";
import { scheduleOf } from "./stored-schedule.ts";

const OPTIONS = ["cron", "timeZone", "missed", "priority", "group", "attempts", "backoff", "signal"];
/** Every worker keeps all schedules of its queue in memory. */
const JOB_BYTES_MAX = 32 * 1_024;

export function createSchedules<Job>(
  parts: QueueParts<Job>,
): Pick<Queue<Job>, "schedule" | "unschedule" | "schedules"> {
  const { context, keys, name } = parts;
  const keyOf = (id: string): string => keys.schedules + escapeName("the id of a schedule", id);
  return {
    schedule: async (id, options, job) => {
      await define(parts, keyOf(id), options, job);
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
        schedules.push({ id, cron: header.cron, timeZone: header.timeZone, nextAtMs: header.next ?? undefined });
      }
      return schedules;
    },
  };
}

async function define<Job>(parts: QueueParts<Job>, key: string, options: ScheduleOptions, job: Job): Promise<void> {
  const { store, clock } = parts.context;
  assertOptions(options, OPTIONS);
  const { cron, timeZone = "UTC", missed = "all", ...jobOptions } = options ?? {};
  assertCronTexts(cron, timeZone);
  if (!["all", "last", "skip"].includes(missed)) {
    throw new AspenError("invalid_request", 'missed is "all", "last" or "skip"');
  }
  const settings = { cron, timeZone, missed, job: parts.settingsOf(jobOptions) };
  const payload = new Uint8Array(parts.payloadOf(job, JOB_BYTES_MAX));
  const call = options.signal === undefined ? {} : { signal: options.signal };
  // The arguments are copied by now, so the caller may change them during the wait.
  const nextAfter = occurrencesOf(await loadCron(call.signal, parts.context.closing), cron, timeZone);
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
