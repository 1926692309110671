/** The state of all queues, for operators. It only reads. */
import type { KeyValueStore } from "@aspenjs/api";
import { environmentOf } from "@aspenjs/api/internal";
import { entriesUnder } from "../holds/tickets.ts";
import { escapeName, PREFIX_DEFAULT, unescapeName } from "../names.ts";
import type { WaitOptions } from "../signals.ts";
import { jsonOrNothing } from "../transactions/codecs.ts";
import { estimateCounts, firstEntries } from "./queue-counts.ts";
import { QueueKeys } from "./queue-keys.ts";
import type { QueueCounts } from "./queue.ts";
import { jobOf } from "./stored-job.ts";

export interface WorkerListing {
  /** A worker gets a new id, and its totals start again, when it has lost its lease. */
  readonly id: string;
  readonly label: string;
  readonly concurrency: number;
  /** Jobs and failed attempts since its start, up to a second old. */
  readonly completed: number;
  readonly failed: number;
}

export interface QueueListing extends QueueCounts {
  readonly name: string;
  /** How long the job has been due that has waited longest, by the wall clocks of its producer and this process. */
  readonly oldestWaitMs: number | undefined;
  readonly workers: readonly WorkerListing[];
}

type QueueListingOptions = WaitOptions & { readonly prefix?: string };

/** Keys of one scan for names. A small queue has few keys, so a scan finds many. */
const NAME_SCAN_KEYS = 200;

/** Counting takes time in proportion to the number of jobs. */
export async function listQueues(store: KeyValueStore, options: QueueListingOptions = {}): Promise<QueueListing[]> {
  const listings: QueueListing[] = [];
  for (const name of await listQueueNames(store, options)) listings.push(await describeQueue(store, name, options));
  return listings;
}

/** Takes at most one read for each queue, however many jobs it has. */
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

/** Takes time in proportion to the number of jobs. */
export async function describeQueue(
  store: KeyValueStore,
  name: string,
  options: QueueListingOptions = {},
): Promise<QueueListing> {
  const { prefix = PREFIX_DEFAULT, ...call } = options;
  const { clock } = environmentOf(store);
  const keys = new QueueKeys(`${prefix}queue/${escapeName("the name of a queue", name)}/`);
  const [counts, heads, workers] = await Promise.all([
    estimateCounts({ context: { store, clock }, keys }, call),
    firstEntries(store, keys.waiting, call),
    listWorkers(store, keys, call),
  ]);
  const waitsMs = heads
    .map(({ entry }) => jobOf(entry.value).header)
    .flatMap(({ at, delayMs = 0 }) => (at === 0 ? [] : Math.floor(clock.wallMs()) - at - delayMs));
  const oldestWaitMs = counts.waiting === 0 || waitsMs.length === 0 ? undefined : Math.max(0, ...waitsMs);
  return { name, ...counts, oldestWaitMs, workers };
}

/** What was done between two listings of a queue. The last work of a worker that has left is not known. */
export function workSince(
  before: readonly WorkerListing[],
  now: readonly WorkerListing[],
): Pick<WorkerListing, "completed" | "failed"> {
  const earlier = new Map(before.map((worker) => [worker.id, worker]));
  const since = (kind: "completed" | "failed"): number =>
    now.reduce((sum, worker) => sum + Math.max(0, worker[kind] - (earlier.get(worker.id)?.[kind] ?? 0)), 0);
  return { completed: since("completed"), failed: since("failed") };
}

async function listWorkers(store: KeyValueStore, keys: QueueKeys, options: WaitOptions): Promise<WorkerListing[]> {
  const read = async (prefix: string): Promise<Map<string, Partial<WorkerListing>>> => {
    const entries = await entriesUnder(store, prefix, options);
    return new Map(
      entries.map(({ key, value }) => [key.slice(prefix.length), { ...(jsonOrNothing(value) as object) }]),
    );
  };
  const [workers, totals] = await Promise.all([read(keys.workers), read(keys.totals)]);
  return [...workers].map(([id, { label = "", concurrency = 0 }]) => {
    const { completed = 0, failed = 0 } = totals.get(id) ?? {};
    return { id, label, concurrency, completed, failed };
  });
}
