/** Completed and cancelled jobs. The cluster ends them by age, and clients trim them by count. */
import { limits, type TransactionOperation } from "@aspenjs/api";
import type { Context } from "../../context.ts";
import { escapeName, unescapeName } from "../../names.ts";
import type { WaitOptions } from "../../signals.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import type { KeepOptions, Retention } from "../job-options.ts";
import { countKeys, spanOf } from "../queue-counts.ts";
import { isUnchanged } from "../queue-keys.ts";
import type { AnyQueue, JobSettings } from "../queue-parts.ts";
import { storedValue, type StoredJob } from "../stored-job.ts";
import { writeAll } from "./bulk.ts";

type KeptState = "completed" | "cancelled";

const JOBS_PER_WRITE = 200;
const encoder = new TextEncoder();
/** Orders the jobs that end within one millisecond. */
const COUNTS = new WeakMap<Context, number>();

/** Trimming affects the jobs of all producers, so the worker's own bounds come first. */
export function retentionOf(
  { defaults }: AnyQueue,
  header: JobSettings,
  state: keyof KeepOptions,
): Retention | undefined {
  return defaults.keep?.[state] ?? header.keep?.[state];
}

/** @param job has its id in the header */
export function keepSteps(queue: AnyQueue, state: KeptState, job: StoredJob, timeMs: number): TransactionOperation[] {
  const { context, keys } = queue;
  const retention = retentionOf(queue, job.header, "completed");
  if (retention === undefined) return [];
  const { id = "" } = job.header;
  const count = (COUNTS.get(context) ?? 0) + 1;
  COUNTS.set(context, count);
  const folder = `${state}/${[timeMs, count].map((number) => Math.floor(number).toString(36).padStart(9, "0")).join("")}/`;
  const lifetime = retention.ageMs === undefined ? {} : { ttlMs: retention.ageMs };
  return [
    {
      kind: "set",
      key: keys.prefix + folder + escapeName("the id of a job", id),
      value: storedValue(job),
      ...lifetime,
    },
    { kind: "set", key: keys.endedId(id), value: encoder.encode(folder), ...lifetime },
  ];
}

/** Deletes all but the newest `count` jobs, and spares those that have ended after `revision`. @returns their number */
export async function trimKept(
  queue: AnyQueue,
  bound: { readonly state: KeptState; readonly count: number; readonly revision?: number },
  options?: WaitOptions,
): Promise<number> {
  const { store } = queue.context;
  const range = spanOf(`${queue.keys.prefix}${bound.state}/`);
  let deletedCount = 0;
  for (const excess = (await countKeys(store, range, options)) - bound.count; deletedCount < excess;) {
    const { entries } = await store.scan(
      { range, limit: Math.min(excess - deletedCount, limits.scanLimitMax), keysOnly: true },
      options,
    );
    // Counted again, because another worker may have trimmed meanwhile.
    const newerCount =
      bound.count === 0
        ? 0
        : await countKeys(store, spanOf(`${entries.at(-1)?.key ?? range.start}\u0000`, range.end), options);
    const old = entries.filter(
      ({ modRevision }, position) =>
        position < entries.length + newerCount - bound.count && modRevision <= (bound.revision ?? Infinity),
    );
    const commands = old.map(({ key, modRevision }) => {
      const pointer = queue.keys.endedId(unescapeName(key.slice(key.lastIndexOf("/") + 1)));
      const deletion = { kind: "delete", key } as const;
      return transaction([deletion, { kind: "delete", key: pointer }], [isUnchanged(pointer, modRevision)], [deletion]);
    });
    // All at once, to keep up with many workers. These writes have no ranges.
    const batches = Map.groupBy(commands, (_, position) => Math.floor(position / JOBS_PER_WRITE));
    await Promise.all(Array.from(batches.values(), (batch) => writeAll(queue, batch, options)));
    deletedCount += old.length;
    if (old.length === 0 || old.length < entries.length) break;
  }
  return deletedCount;
}
