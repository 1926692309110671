/** Describes the state of queues, for the tools of operators. Nothing here writes. */
import { compareKeys, type KeyValueEntry, type KeyValueStore } from "@aspenjs/kv";
import type { WaitOptions } from "@aspenjs/store-kit";
import { environmentOf } from "@aspenjs/store-kit/internal";
import { escapeName, PREFIX_DEFAULT, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import type { WorkerInfo } from "./job-info.ts";
import { lastUnder } from "./jobs/find.ts";
import { isPaused, listWorkers } from "./jobs/inspection.ts";
import { countState, estimateCounts, firstEntries, spanOf, type Subject } from "./queue-counts.ts";
import { QueueKeys, stampIn } from "./queue-keys.ts";
import type { QueueCounts } from "./queue.ts";
import { jobOf } from "./read-job.ts";

export type WorkerListing = WorkerInfo;

export interface QueueListing extends QueueCounts {
  readonly name: string;
  /** The numbers of completed and of cancelled jobs that are still kept. */
  readonly completed: number;
  readonly cancelled: number;
  readonly isPaused: boolean;
  /** How long the longest-waiting job has been due, by the wall clocks of its producer and of this process. */
  readonly oldestWaitMs: number | undefined;
  readonly workers: readonly WorkerListing[];
}

type QueueListingOptions = WaitOptions & { readonly prefix?: string };

/** How many keys one scan for the names of queues reads. A small queue has few keys, so one scan finds many names. */
const NAME_SCAN_KEYS = 200;
/**
 * How many pages are read to find the oldest job that its group blocks. Each page reaches at least one further group.
 */
const BLOCKED_PAGES_MAX = 50;
/** How many of the oldest blocked jobs are read. One is not enough, because it may have a delay of its own. */
const BLOCKED_READS_MAX = 8;

/** Describes all queues. Counting their jobs takes time in proportion to the number of jobs. */
export async function listQueues(store: KeyValueStore, options: QueueListingOptions = {}): Promise<QueueListing[]> {
  const listings: QueueListing[] = [];
  for (const name of await listQueueNames(store, options)) listings.push(await describeQueue(store, name, options));
  return listings;
}

/** Lists the names of all queues. It takes at most one read for each queue, however many jobs that has. */
export async function listQueueNames(store: KeyValueStore, options: QueueListingOptions = {}): Promise<string[]> {
  const { prefix = PREFIX_DEFAULT, ...call } = options;
  const root = `${prefix}queue/`;
  const names = new Set<string>();
  for (let start = root; ;) {
    const range = { kind: "range", start, end: `${prefix}queue0` } as const;
    const { entries, isTruncated } = await store.scan({ range, limit: NAME_SCAN_KEYS, keysOnly: true }, call);
    for (const { key } of entries) {
      const slash = key.indexOf("/", root.length);
      if (slash > root.length) names.add(unescapeName(key.slice(root.length, slash)));
      start = slash < 0 ? `${key}\u0000` : `${key.slice(0, slash)}0`;
    }
    if (!isTruncated) return [...names];
  }
}

/** Describes one queue. Counting its jobs takes time in proportion to their number. */
export async function describeQueue(
  store: KeyValueStore,
  name: string,
  options: QueueListingOptions = {},
): Promise<QueueListing> {
  const { prefix = PREFIX_DEFAULT, ...call } = options;
  const { clock } = environmentOf(store);
  const keys = new QueueKeys(`${prefix}queue/${escapeName("the name of a queue", name)}/`);
  const subject = { context: { store, clock }, keys };
  const [counts, heads, blocked, workers, completed, cancelled, paused] = await Promise.all([
    estimateCounts(subject, call),
    firstEntries(store, keys.waiting, call),
    oldestBlocked(subject, call),
    listWorkers(subject, call),
    countState(subject, "completed", call),
    countState(subject, "cancelled", call),
    isPaused(subject, call),
  ]);
  const waitsMs = [...heads.map(({ entry }) => entry), ...blocked]
    .map(({ value }) => jobOf(value).header)
    .flatMap(({ at, delayMs = 0 }) => (at === 0 ? [] : Math.floor(clock.wallMs()) - at - delayMs));
  const oldestWaitMs = counts.waiting === 0 || waitsMs.length === 0 ? undefined : Math.max(0, ...waitsMs);
  return { name, ...counts, completed, cancelled, isPaused: paused, oldestWaitMs, workers };
}

/** The jobs that have waited longest for their groups. */
async function oldestBlocked(subject: Subject, options: WaitOptions): Promise<KeyValueEntry[]> {
  const { context, keys } = subject;
  let oldest: string[] = [];
  let range = spanOf(keys.blocked);
  for (let page = 0; page < BLOCKED_PAGES_MAX; page += 1) {
    const { entries, isTruncated } = await context.store.scan({ range, keysOnly: true }, options);
    oldest = [...oldest, ...entries.map(({ key }) => key)]
      .sort((left, right) => compareKeys(stampIn(left), stampIn(right)))
      .slice(0, BLOCKED_READS_MAX);
    const last = entries.at(-1)?.key;
    if (!isTruncated || last === undefined) break;
    range = spanOf(`${last.slice(0, last.lastIndexOf("/"))}0`, range.end);
  }
  const entries = await Promise.all(oldest.map((key) => lastUnder(subject, key, options)));
  return entries.filter((entry) => entry !== undefined);
}

/**
 * Returns how many jobs were completed and how many attempts failed between two listings of a queue's workers. The last
 * work of a worker that has left meanwhile is missing.
 */
export function workSince(
  before: readonly WorkerListing[],
  now: readonly WorkerListing[],
): Pick<WorkerListing, "completed" | "failed"> {
  const earlier = new Map(before.map((worker) => [worker.id, worker]));
  const since = (kind: "completed" | "failed"): number =>
    now.reduce((sum, worker) => sum + Math.max(0, worker[kind] - (earlier.get(worker.id)?.[kind] ?? 0)), 0);
  return { completed: since("completed"), failed: since("failed") };
}
