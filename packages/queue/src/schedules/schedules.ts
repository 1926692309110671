import { AspenError } from "@aspenjs/runtime";
import type { WaitOptions } from "@aspenjs/store-kit";
import { assertWaitOptions, escapeName, transaction } from "@aspenjs/store-kit/internal/primitives";
import { warnOf } from "../problems.ts";
import type { AnyQueue, QueueParts } from "../queue-parts.ts";
import { storedValue } from "../stored-job.ts";
import type { Definition } from "./definition.ts";
import { isAhead, occurrencesOf } from "./occurrences.ts";
import { releaseScheduler, useScheduler } from "./scheduler.ts";
import { scheduleOf } from "./stored-schedule.ts";

function keyOf({ keys }: AnyQueue, id: string): string {
  return keys.schedules + escapeName("the id of a schedule", id);
}

export async function addSchedule<Job>(
  parts: QueueParts<Job>,
  id: string,
  definition: Definition,
  signal: AbortSignal | undefined,
): Promise<void> {
  await define(parts, keyOf(parts, id), definition, signal);
  useScheduler(parts, keyOf(parts, id), (error) => warnOf(parts.name, "a schedule has stopped", error));
}

export async function removeSchedule<Job>(parts: QueueParts<Job>, id: string, options?: WaitOptions): Promise<boolean> {
  assertWaitOptions(options);
  const { deletedCount } = await parts.context.store.write({ kind: "delete", key: keyOf(parts, id) }, options);
  await releaseScheduler(parts, keyOf(parts, id));
  return deletedCount > 0;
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
  const nextAfter = occurrencesOf(settings);
  for (;;) {
    const { entry } = await store.get({ key }, call);
    const clusterMs = await store.clusterTime?.(call);
    const stored = entry === undefined ? undefined : scheduleOf(entry.value)?.header;
    const isSame = stored?.cron === cron && stored.timeZone === timeZone;
    const before = stored && isAhead(nextAfter, isSame ? stored.next : stored.last, clusterMs) ? undefined : stored;
    const last = before?.last ?? 0;
    // If the cron expression and the time zone are unchanged, the schedule keeps its next occurrence, so a restart
    // neither skips an occurrence nor repeats one.
    const next = before && isSame ? before.next : nextAfter(Math.max(last, clusterMs ?? clock.wallMs()));
    if (next === undefined) {
      throw new AspenError("invalid_request", `the cron expression "${cron}" has no future occurrence`);
    }
    const header = { ...settings, next, last, record: before?.record };
    const step = { kind: "set", key, value: storedValue({ header, payload }) } as const;
    // An unchanged schedule is not written. Every instance of a service defines its schedules when it starts, and those
    // writes would conflict and wake all workers.
    if (entry?.value.length === step.value.length && entry.value.every((byte, at) => byte === step.value[at])) return;
    const isUnchanged = { key, target: "modRevision", operator: "=", number: entry?.modRevision ?? 0 } as const;
    if ((await store.write(transaction([step], [isUnchanged]), call)).succeeded) return;
  }
}
