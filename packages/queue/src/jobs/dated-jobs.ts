/**
 * Gives the jobs that have a `runAt` their places in the wait queue, so that jobs with the same date keep their order
 * (QJ3).
 *
 * The wait queue is sorted by stamps, which consist of a due time, a revision and a position. The due time is in log
 * time, the cluster's clock for delays. An `append` computes the due time from a duration, so two jobs for 09:00 would
 * get different due times, depending on how long each write was in flight. Instead, the queue stores one offset between
 * dates and log time, from which all clients compute the same due time for a date. The revision comes from a small
 * write before the write of the jobs. No other job can have that revision, and each later call gets a higher revision.
 */
import { type KeyValueEntry, limits, type Revision } from "@aspenjs/kv";
import { formatStamp, stampOf } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { jsonOrNothing, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";
import { spanOf } from "../queue-counts.ts";
import { isUnchanged, laneOf, NO_BYTES } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC, type NewJob } from "../queue-parts.ts";

/**
 * The stored offset is lowered only if it makes jobs later than this, because that lets new jobs overtake older ones of
 * their date. Raising it keeps the order, so it is raised whenever it would make a job early.
 */
const LATE_MS_MAX = 500;
/**
 * A probe that takes longer than this is repeated before its offset is stored, because its duration is an error in the
 * offset.
 */
const PROBE_MS_MAX = 25;
const PROBES_MAX = 3;

interface StoredOffset {
  /** What is added to a date to get its log time. */
  readonly offsetMs: number;
  /** The date until which the key lives at least. */
  readonly untilMs: number;
}

/** The result of a probe, which is a small write that measures the log time. */
interface Probe {
  readonly revision: Revision;
  readonly logTimeMs: number;
  /** The date just before the write. */
  readonly wallMs: number;
  readonly durationMs: number;
  readonly offsetEntry: KeyValueEntry | undefined;
}

/** Returns the jobs of one transaction, with a `stamp` in the header of each one whose date is still to come. */
export async function withStamps(jobs: readonly NewJob[], options: WaitOptions): Promise<NewJob[]> {
  const dated = jobs.filter(({ stored }) => stored.header.runAt !== undefined);
  const byQueue = [...Map.groupBy(dated, ({ queue }) => queue.keys.prefix).values()];
  const stamps = new Map((await Promise.all(byQueue.map((own) => stampsOf(own, options)))).flat());
  return jobs.map((job) => {
    const stamp = stamps.get(job);
    if (stamp === undefined) return job;
    const stored = { ...job.stored, header: { ...job.stored.header, stamp } };
    return { ...job, stored, steps: job.queue.keys.add(stored, job.isOnce) };
  });
}

async function stampsOf(jobs: readonly NewJob[], options: WaitOptions): Promise<[NewJob, string][]> {
  const [{ queue }] = jobs as [NewJob];
  const lastDateMs = jobs.reduce((lastMs, { stored }) => Math.max(lastMs, stored.header.runAt ?? 0), 0);
  const agreed = await agreeOnOffset(queue, lastDateMs, options).catch((error: unknown) => {
    // A full store may still accept the jobs, if their transaction frees as much space as it uses. The store then
    // chooses their stamps.
    if (isFull(error)) return undefined;
    throw error;
  });
  if (agreed === undefined) return [];
  const { offsetMs, revision, logTimeMs, wallMs } = agreed;
  const hasJobs = new Map<string, boolean>();
  const stamps: [NewJob, string][] = [];
  for (const job of jobs) {
    const { runAt = 0, priority } = job.stored.header;
    const dueMs = runAt + offsetMs;
    if (dueMs <= logTimeMs) continue;
    if (runAt <= wallMs) {
      // The date has only just passed. The job is due at once, unless it would overtake earlier jobs of that date.
      const name = laneOf(priority) + dueMs;
      if (!hasJobs.has(name)) hasJobs.set(name, await hasJobsDueAt(queue, laneOf(priority), dueMs, options));
      if (hasJobs.get(name) === false) continue;
    }
    stamps.push([job, formatStamp({ dueMs, revision, position: stamps.length })]);
  }
  return stamps;
}

async function hasJobsDueAt(queue: AnyQueue, lane: string, dueMs: number, options: WaitOptions): Promise<boolean> {
  const keyAt = (atMs: number) => queue.keys.waiting + lane + formatStamp({ dueMs: atMs, revision: 0, position: 0 });
  const range = spanOf(keyAt(dueMs), keyAt(dueMs + 1));
  return (await queue.context.store.scan({ range, limit: 1, keysOnly: true }, options)).entries.length > 0;
}

/**
 * Reads the queue's offset, and stores it anew if it is missing or wrong, or would expire before `lastDateMs`.
 * @returns `undefined` if that date has passed, and no earlier job can still be waiting for it
 */
async function agreeOnOffset(
  queue: AnyQueue,
  lastDateMs: number,
  options: WaitOptions,
): Promise<(Probe & Pick<StoredOffset, "offsetMs">) | undefined> {
  const { store, clock } = queue.context;
  for (let probeCount = 1; ; probeCount += 1) {
    const wallMs = Math.floor((await store.clusterTime?.(options)) ?? clock.wallMs());
    if (lastDateMs + LATE_MS_MAX < wallMs) return undefined;
    const probe = await sendProbe(queue, wallMs, options);
    const { logTimeMs, durationMs, offsetEntry } = probe;
    const stored = offsetEntry && (jsonOrNothing(offsetEntry.value) as StoredOffset | undefined);
    // The true offset lies between `measuredMs - durationMs` and `measuredMs`.
    const measuredMs = logTimeMs - wallMs;
    const isRight =
      stored !== undefined && stored.offsetMs >= measuredMs - durationMs && stored.offsetMs <= measuredMs + LATE_MS_MAX;
    if (isRight && stored.untilMs >= lastDateMs) return { ...probe, offsetMs: stored.offsetMs };
    if (lastDateMs <= wallMs) return undefined;
    if (!isRight && durationMs > PROBE_MS_MAX && probeCount < PROBES_MAX) continue;
    const offsetMs = isRight ? stored.offsetMs : measuredMs;
    // The key lives twice as long as these jobs need it, so that most later dates need not renew it.
    const untilMs = Math.max(stored?.untilMs ?? 0, 2 * lastDateMs - wallMs);
    const ttlMs = Math.min(limits.leaseTtlMsMax, untilMs - wallMs + 2 * LATE_MS_MAX);
    const key = offsetKey(queue);
    const set = { kind: "set", key, value: JSON_CODEC.encode({ offsetMs, untilMs }), ttlMs } as const;
    const { succeeded } = await store.write(transaction([set], [isUnchanged(key, offsetEntry?.modRevision)]), options);
    if (succeeded) return { ...probe, offsetMs };
  }
}

/** Appends a key and deletes it again in one write, which uses up a revision and shows the log time. */
async function sendProbe(queue: AnyQueue, wallMs: number, options: WaitOptions): Promise<Probe> {
  const { store, clock } = queue.context;
  const prefix = `${queue.keys.prefix}dates/probe/`;
  const command = transaction([
    { kind: "append", prefix, value: NO_BYTES },
    { kind: "get", key: offsetKey(queue) },
    { kind: "move", from: prefix, limit: 1 },
  ]);
  const sentMs = clock.nowMs();
  const [appended, read] = (await store.write(command, options)).results;
  const stamp = appended?.kind === "append" ? stampOf(appended.key) : undefined;
  assert(stamp !== undefined && read?.kind === "get", "a step has a result of its kind");
  const durationMs = Math.ceil(clock.nowMs() - sentMs);
  return { revision: stamp.revision, logTimeMs: stamp.dueMs, wallMs, durationMs, offsetEntry: read.entry };
}

function offsetKey({ keys }: AnyQueue): string {
  return `${keys.prefix}dates/offset`;
}
