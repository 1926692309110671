/** Finds out why a job does not run, and which steps it has finished. Nothing here writes. */
import { limits } from "@aspenjs/kv";
import { STEPS } from "@aspenjs/steps/internal";
import { bytes, scanAll, type WaitOptions, withCodec } from "@aspenjs/store-kit";
import { entriesUnder, jsonOrNothing, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import type { JobHindrance, JobStep } from "../job-info.ts";
import { spanOf, type Subject } from "../queue-counts.ts";
import { nearStamp, originOf, prefixRange } from "../queue-keys.ts";
import { jobOf, waitEndOf } from "../read-job.ts";
import type { JobHeader } from "../stored-job.ts";
import type { Bucket } from "../worker/throttle.ts";
import { type Found, foundAt, idIn, lastUnder, shownId } from "./find.ts";
import { dataPrefix } from "./job-steps.ts";

/** How many ids are read to find the first job of a group. The search is needed because no key names that job. */
const SEARCHED_IDS_MAX = 2_000;

/**
 * Returns why a job that has not ended does not run, or `undefined` if it runs. A paused queue comes first, and a
 * missing worker comes before the reasons that pass by themselves, apart from the job's own delay.
 */
export async function blockingReasonOf(
  queue: Subject,
  found: Found,
  options?: WaitOptions,
): Promise<JobHindrance | undefined> {
  const { context, keys } = queue;
  const { entry, header, suspensionRecord } = found;
  if (entry.key.startsWith(keys.active) && suspensionRecord === undefined) {
    // A possible poison job is rewritten when its isolated run begins, which resets the version of its key. So a high
    // version means that the job still waits for that run.
    return entry.version > 2 && (header.crashes ?? 0) > 0 ? { kind: "trial" } : undefined;
  }
  const [paused, workers] = await Promise.all([
    lastUnder(queue, keys.paused, options),
    entriesUnder(context.store, keys.workers, options),
  ]);
  if (paused !== undefined) return { kind: "paused" };
  const untilMs = header.at + (header.delayMs ?? 0);
  const isDelayed = (header.delayMs ?? 0) > 0 && entry.version === 1 && untilMs > context.clock.wallMs();
  if (isDelayed || suspensionRecord !== undefined) return delayOf(header);
  if (workers.length === 0) return { kind: "noWorker" };
  if (entry.key.startsWith(keys.blocked)) return { kind: "group", id: await jobBefore(queue, found, options) };
  const buckets = workers.map(({ value }) => (jsonOrNothing(value) as { rate?: Bucket } | undefined)?.rate);
  const distinct = new Map(buckets.map((bucket) => [bucket?.key, bucket]));
  const waitMs = Math.min(
    ...(await Promise.all([...distinct.values()].map((bucket) => waitMsOf(queue, bucket, options)))),
  );
  return waitMs > 0 ? { kind: "rateLimit", untilMs: Math.ceil(context.clock.wallMs() + waitMs) } : { kind: "busy" };
}

/** Returns what a delayed job waits for. */
export function delayOf(header: JobHeader): JobHindrance {
  const { startedAt, isSnoozed } = header;
  return { kind: startedAt === undefined ? "delay" : isSnoozed ? "snooze" : "backoff", untilMs: waitEndOf(header) };
}

/**
 * Returns how long the queue's rate limit delays the next start. The bucket's key expires when the bucket has drained,
 * so the time that it has left tells how full it is.
 */
async function waitMsOf(
  { context: { store } }: Subject,
  bucket: Bucket | undefined,
  options?: WaitOptions,
): Promise<number> {
  if (bucket === undefined) return 0;
  const leftMs = (await withCodec(store, bytes()).ttl(bucket.key, options)) ?? 0;
  // An import can leave the key without a time to live. It gets one again at the next start.
  return leftMs === Infinity ? 0 : leftMs - (bucket.maxUs - bucket.startUs) / 1_000;
}

/** The id of the job that is directly before this one in its group. */
async function jobBefore(queue: Subject, { entry, header }: Found, options?: WaitOptions): Promise<string | undefined> {
  const { context, keys } = queue;
  const { blocked } = keys.group(header.group ?? "");
  const [before] = (await context.store.scan({ range: spanOf(blocked, entry.key), limit: 1, reverse: true }, options))
    .entries;
  if (before !== undefined) return shownId(await foundAt(queue, before, options));
  const ids = await context.store.scan({ range: prefixRange(keys.ids), limit: SEARCHED_IDS_MAX }, options);
  const request = { range: prefixRange(blocked), limit: limits.scanLimitMax, keysOnly: true };
  const waiting = new Set((await context.store.scan(request, options)).entries.map(({ key }) => key));
  const first = ids.entries.find(
    ({ key, value }) => jobOf(value).header.group === header.group && !waiting.has(blocked + nearStamp(key, -1)),
  );
  return first && idIn(keys.ids, first.key);
}

/**
 * Returns the job's finished steps, in the order in which they were stored. Their results are left out beyond the first
 * page of the scan, and when they are large values.
 */
export async function stepsOf(
  { context, keys }: Subject,
  { entry, header }: Found,
  options?: WaitOptions,
): Promise<JobStep[]> {
  const origin = originOf(entry, header);
  if (origin === undefined) return [];
  const prefix = dataPrefix(keys, origin) + STEPS;
  const { entries, isTruncated } = await context.store.scan({ range: prefixRange(prefix) }, options);
  const steps = [...entries];
  if (isTruncated) {
    const range = spanOf(`${entries.at(-1)?.key}\u0000`, spanOf(prefix).end);
    for await (const step of scanAll(context.store, { range, keysOnly: true }, options)) steps.push(step);
  }
  return steps
    .sort((left, right) => left.createRevision - right.createRevision)
    .map(({ key, value }) => ({
      name: unescapeName(key.slice(prefix.length)),
      result: (jsonOrNothing(value) as { result?: unknown } | undefined)?.result,
    }));
}
