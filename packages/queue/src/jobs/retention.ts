/**
 * Keeps completed and cancelled jobs. The cluster deletes them when they are too old, and clients when there are too
 * many.
 */
import { type KeyValueEntry, limits, type TransactionCommand, type TransactionOperation } from "@aspenjs/kv";
import { scanPages, type WaitOptions } from "@aspenjs/store-kit";
import { escapeName, transaction, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import type { KeepOptions, Retention } from "../job-options.ts";
import { countKeys, spanOf } from "../queue-counts.ts";
import { isUnchanged } from "../queue-keys.ts";
import type { AnyQueue, JobSettings } from "../queue-parts.ts";
import { type StoredJob, storedValue } from "../stored-job.ts";
import { writeAll } from "./bulk.ts";
import type { QueueSettings } from "./settings.ts";

export type KeptState = "completed" | "cancelled";

const JOBS_PER_WRITE = 200;
/**
 * The key of a kept job sorts by two base-36 numbers of this many digits: the cluster's time of its end, and a count.
 */
const DIGITS = 9;
const encoder = new TextEncoder();
/**
 * Makes the keys of the jobs that one client keeps sort in the order of their ends. A worker only estimates the cluster's
 * time, and may correct its estimate downwards, for example after an election. So the time here never goes back, and a
 * count orders the jobs that get the same time.
 */
class KeptJobOrder {
  #timeMs = 0;
  #count = 0;

  next(timeMs: number): string {
    this.#timeMs = Math.max(this.#timeMs, Math.floor(timeMs));
    this.#count += 1;
    return [this.#timeMs, this.#count].map((number) => number.toString(36).padStart(DIGITS, "0")).join("");
  }
}

/**
 * Returns the limits for keeping an ended job. The limits in the job's own header count only while the queue has none
 * (QT5).
 */
export function retentionOf(
  settings: QueueSettings,
  header: JobSettings,
  state: keyof KeepOptions,
): Retention | undefined {
  return settings.boundOf(state) ?? header.keep?.[state];
}

/**
 * Parses the key of a kept job. `pointer` is the key that names the last ended job with this id, and `folder` is the
 * value that it has while this job is that last one.
 */
export function keptPlaceOf({ keys }: AnyQueue, key: string): { endedMs: number; pointer: string; folder: Uint8Array } {
  const [state = "", order = "", id = ""] = key.slice(keys.prefix.length).split("/");
  const endedMs = Number.parseInt(order.slice(0, DIGITS), 36);
  return { endedMs, pointer: keys.endedId(unescapeName(id)), folder: encoder.encode(`${state}/${order}/`) };
}

export function keptRemoval(queue: AnyQueue, { key, modRevision }: KeyValueEntry): TransactionCommand {
  const { pointer } = keptPlaceOf(queue, key);
  const deletion = { kind: "delete", key } as const;
  return transaction([deletion, { kind: "delete", key: pointer }], [isUnchanged(pointer, modRevision)], [deletion]);
}

/**
 * Returns the steps that store an ended job, and the key through which its id finds it.
 * @param job must have its id in the header
 */
export function keepAfterEnd(
  queue: AnyQueue,
  state: KeptState,
  job: StoredJob,
  retention: Retention,
  timeMs: number,
): TransactionOperation[] {
  const { context, keys } = queue;
  const { id = "" } = job.header;
  const folder = `${state}/${context.state.get(KeptJobOrder).next(timeMs)}/`;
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

/**
 * Deletes the kept jobs that have ended up to this time of the cluster. Their keys are sorted by that time.
 * @returns the number of deleted jobs
 */
export async function clearKeptUntil(
  queue: AnyQueue,
  state: KeptState,
  logTimeMs: number,
  options?: WaitOptions,
): Promise<number> {
  const range = spanOf(`${queue.keys.prefix}${state}/`);
  let count = 0;
  for await (const { entries } of scanPages(queue.context.store, { range, keysOnly: true }, options)) {
    const old = entries.filter(({ key }) => keptPlaceOf(queue, key).endedMs <= logTimeMs);
    await writeAll(
      queue,
      old.map((entry) => keptRemoval(queue, entry)),
      options,
    );
    count += old.length;
    if (old.length < entries.length) break;
  }
  return count;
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
    // The newer jobs are counted again, because another worker may have trimmed meanwhile.
    const newerCount =
      bound.count === 0
        ? 0
        : await countKeys(store, spanOf(`${entries.at(-1)?.key ?? range.start}\u0000`, range.end), options);
    const old = entries.filter(
      ({ createRevision }, position) =>
        position < entries.length + newerCount - bound.count && createRevision <= (bound.revision ?? Infinity),
    );
    const commands = old.map((entry) => keptRemoval(queue, entry));
    // The batches are sent concurrently, to keep up with many workers. That is cheap, because these writes have no key
    // ranges that the client would have to compare.
    const batches = Map.groupBy(commands, (_, position) => Math.floor(position / JOBS_PER_WRITE));
    await Promise.all(Array.from(batches.values(), (batch) => writeAll(queue, batch, options)));
    deletedCount += old.length;
    if (old.length === 0 || old.length < entries.length) break;
  }
  return deletedCount;
}
