import type { KeyRange, KeyValueEntry, KeyValueStore } from "@aspenjs/kv";
import { BEHIND_STAMPS, formatStamp, prefixEnd, STAMP_LENGTH, stampOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { assertWaitOptions, type Context, transaction, wholeEntry } from "@aspenjs/store-kit/internal/primitives";
import type { JobState } from "./job-info.ts";
import { successorsPrefix } from "./jobs/job-steps.ts";
import { suspensionsPrefix } from "./jobs/suspensions.ts";
import { prefixRange, type QueueKeys } from "./queue-keys.ts";
import type { QueueCounts } from "./queue.ts";
import { isLost, jobOf } from "./read-job.ts";

/** A successor has one key for the job and one for its id, and the same range holds both. */
const KEYS_PER_SUCCESSOR = 2;
const FRONT_PAGE_ENTRIES = 200;

export interface Subject {
  readonly context: Pick<Context, "store" | "clock">;
  readonly keys: QueueKeys;
}

/**
 * Lists each NAME that occurs in keys of the form `prefix + NAME/…`, with its first entry. It takes one read for each
 * name.
 */
export async function firstEntries(
  store: KeyValueStore,
  prefix: string,
  options?: WaitOptions,
): Promise<{ name: string; entry: KeyValueEntry }[]> {
  const found = [];
  const end = prefixEnd(prefix) ?? prefix;
  for (let start = prefix; ;) {
    const [entry] = (await store.scan({ range: { kind: "range", start, end }, limit: 1 }, options)).entries;
    if (entry === undefined) return found;
    const slash = entry.key.indexOf("/", prefix.length);
    if (slash >= 0) found.push({ name: entry.key.slice(prefix.length, slash), entry });
    start = slash < 0 ? `${entry.key}\u0000` : `${entry.key.slice(0, slash)}0`;
  }
}

/**
 * Counts the jobs in all states at one moment. That takes a transaction, so a client with read-only access gets an
 * estimate. The transaction is sent before this function returns.
 */
export async function countJobs(subject: Subject, options?: WaitOptions): Promise<QueueCounts> {
  assertWaitOptions(options);
  const { context, keys } = subject;
  const counts = stateRanges(keys).map((range) => ({ kind: "scan", range, limit: 0 }) as const);
  const line = spanOf(keys.waiting, keys.waiting + BEHIND_STAMPS);
  const ends = [false, true].map(
    (reverse) => ({ kind: "scan", range: line, limit: 1, reverse, keysOnly: true }) as const,
  );
  try {
    const { results, revision } = await context.store.write(
      transaction([...counts, ...ends, { kind: "move", from: keys.waiting, limit: 0 }]),
      options,
    );
    const time = results.at(-1);
    assert(time?.kind === "move", "a step has a result of its kind");
    const totals = results.map((result) => (result.kind === "scan" ? result.count : 0));
    const [first, last] = results
      .slice(-3)
      .map((result) => (result.kind === "scan" ? result.entries[0]?.key : undefined));
    // Most queues have one priority and no delays, which the first and the last job show.
    const isOneLane = first?.slice(0, -STAMP_LENGTH) === last?.slice(0, -STAMP_LENGTH);
    const areAllDue = last === undefined || (isOneLane && (stampOf(last)?.dueMs ?? Infinity) <= time.logTimeMs);
    let delayedCount = 0;
    for (const span of areAllDue ? [] : await spansOf(subject, "delayed", options, time.logTimeMs)) {
      delayedCount += await countUpTo(context.store, span, revision, options);
    }
    return withDelayed(totals, delayedCount);
  } catch (error) {
    if (!AspenError.isCode(error, "forbidden")) throw error;
    return estimateCounts(subject, options);
  }
}

/**
 * Counts the delayed jobs that a lane had at the revision. Jobs that were added since then without a delay lie in the same
 * span, because they were not due at that moment. They are near its start, so only the first pages are read.
 */
async function countUpTo(
  store: KeyValueStore,
  { start, end }: Span,
  revision: number,
  options?: WaitOptions,
): Promise<number> {
  for (let [from, count] = [start, 0]; ;) {
    const { entries, isTruncated } = await store.scan(
      { range: spanOf(from, end), limit: FRONT_PAGE_ENTRIES, keysOnly: true },
      options,
    );
    const earlierCount = entries.filter(({ createRevision }) => createRevision <= revision).length;
    count += earlierCount;
    from = `${entries.at(-1)?.key}\u0000`;
    if (!isTruncated) return count;
    if (earlierCount === entries.length) return count + (await countKeys(store, spanOf(from, end), options));
  }
}

/** Counts the jobs without a write. The states are counted separately, and wall clocks tell which jobs are delayed. */
export async function estimateCounts(subject: Subject, options?: WaitOptions): Promise<QueueCounts> {
  const { store } = subject.context;
  const totals = await Promise.all(stateRanges(subject.keys).map((range) => countKeys(store, range, options)));
  return withDelayed(totals, await countSpans(subject, "delayed", options));
}

/**
 * Estimates the cluster's time from `last`, the job with the latest due time among those of one priority. If that job has
 * no delay, all the others are due too, and the result is `Infinity`. A job whose stored content is lost counts as having
 * no delay, because its delay was part of that content.
 */
async function estimateLogTime({ context }: Subject, last: KeyValueEntry, options?: WaitOptions): Promise<number> {
  const whole = await wholeEntry(context.store, last, options).catch((error: unknown) => {
    if (!isLost(error)) throw error;
  });
  const { at, delayMs = 0 } = jobOf((whole ?? last).value).header;
  if (delayMs === 0) return Infinity;
  return (stampOf(last.key)?.dueMs ?? 0) - delayMs + Math.max(0, Math.floor(context.clock.wallMs() - at));
}

function stateRanges(keys: QueueKeys): KeyRange[] {
  return [keys.waiting, keys.blocked, keys.active, keys.dead, successorsPrefix(keys), suspensionsPrefix(keys)].map(
    prefixRange,
  );
}

function withDelayed(totals: readonly number[], counted: number): QueueCounts {
  const [inLine = 0, blocked = 0, active = 0, dead = 0, successorKeys = 0, records = 0] = totals;
  const delayed = Math.min(inLine, counted);
  const resting = Math.min(active, records);
  return {
    waiting: inLine - delayed + blocked + Math.floor(successorKeys / KEYS_PER_SUCCESSOR),
    delayed: delayed + resting,
    active: active - resting,
    dead,
  };
}

export type Span = Extract<KeyRange, { readonly kind: "range" }>;

export function spanOf(start: string, end: string = prefixEnd(start) ?? start): Span {
  return { kind: "range", start, end };
}

/** Returns the key ranges under the prefix that lie outside the given ranges, which must be sorted. */
export function spansBetween(prefix: string, spans: readonly Span[]): Span[] {
  const starts = [prefix, ...spans.map(({ end }) => end)];
  return starts.map((start, position) => spanOf(start, spans[position]?.start ?? prefixEnd(prefix)));
}

/**
 * Returns the key ranges that hold the jobs of a state, in key order. Without `logTimeMs`, the cluster's current time,
 * wall clocks tell which jobs are delayed. Jobs that are suspended in memory lie among the active jobs.
 */
export async function spansOf(
  subject: Subject,
  state: JobState,
  options?: WaitOptions,
  logTimeMs?: number,
): Promise<Span[]> {
  const { context, keys } = subject;
  if (state !== "waiting" && state !== "delayed") {
    return [spanOf(state === "active" ? keys.active : `${keys.prefix}${state}/`)];
  }
  const delayed: Span[] = [];
  for (let end = keys.waiting + BEHIND_STAMPS; ;) {
    const range = spanOf(keys.waiting, end);
    const { entries, revision } = await context.store.scan({ range, limit: 1, reverse: true }, options);
    const [last] = entries;
    if (last === undefined) break;
    const dueMs = stampOf(last.key)?.dueMs;
    end = dueMs === undefined ? last.key : last.key.slice(0, -STAMP_LENGTH);
    const nowMs = Math.max(logTimeMs ?? (await estimateLogTime(subject, last, options)), 0);
    if (dueMs === undefined || dueMs <= nowMs) continue;
    const dueUntilMs = logTimeMs ?? (await correctEstimate(context.store, { lane: end, revision }, nowMs, options));
    delayed.unshift(spanDueFrom(end, dueUntilMs + 1));
  }
  if (state === "delayed") return delayed;
  return [spanOf(keys.blocked), ...spansBetween(keys.waiting, delayed), spanOf(successorsPrefix(keys))];
}

/**
 * Returns the key range of the jobs in a lane that are due at `dueMs` or later. A lane is the key prefix that the waiting
 * and delayed jobs of one priority share. Its keys sort by the time at which the jobs are due.
 */
function spanDueFrom(lane: string, dueMs: number): Span {
  return spanOf(lane + formatStamp({ dueMs, revision: 0, position: 0 }), lane + BEHIND_STAMPS);
}

/**
 * Raises an estimate of the cluster's time that is too low, so that jobs without a delay do not appear as delayed.
 * Rounding alone can make the estimate 1 ms too low, and a slow wall clock much more.
 *
 * A job without a delay was due when it was written, so the cluster's time has reached its due time. The search looks for
 * such jobs ahead of the estimate. It doubles its step after a hit and halves it after a miss, so it crosses a backlog in
 * few reads. It ignores jobs that were written after `revision`, because a steady producer would otherwise keep it going.
 */
async function correctEstimate(
  store: KeyValueStore,
  { lane, revision }: { readonly lane: string; readonly revision: number },
  estimateMs: number,
  options: WaitOptions | undefined,
): Promise<number> {
  let nowMs = estimateMs;
  for (let stepMs = 1; stepMs >= 1;) {
    const [next] = (await store.scan({ range: spanDueFrom(lane, nowMs + stepMs), limit: 1 }, options)).entries;
    const stamp =
      next !== undefined && next.modRevision <= revision && hasNoDelay(next) ? stampOf(next.key) : undefined;
    nowMs = stamp?.dueMs ?? nowMs;
    stepMs = stamp === undefined ? stepMs / 2 : stepMs * 2;
  }
  return nowMs;
}

/**
 * Returns whether a job is known to have been stored without a delay or a start date. That is unknown for a job above
 * 1 MiB, because it is stored as a blob, and a scan returns only a reference to the blob.
 */
function hasNoDelay({ value, blob }: KeyValueEntry): boolean {
  const { delayMs = 0, runAt } = jobOf(value).header;
  return blob === undefined && delayMs === 0 && runAt === undefined;
}

export async function countState(subject: Subject, state: JobState, options?: WaitOptions): Promise<number> {
  if (state !== "active" && state !== "delayed") return countSpans(subject, state, options);
  const [count, resting] = await Promise.all([
    countSpans(subject, state, options),
    countKeys(subject.context.store, prefixRange(suspensionsPrefix(subject.keys)), options),
  ]);
  return state === "active" ? Math.max(0, count - resting) : count + resting;
}

async function countSpans(subject: Subject, state: JobState, options?: WaitOptions): Promise<number> {
  let sum = 0;
  for (const span of await spansOf(subject, state, options)) {
    const count = await countKeys(subject.context.store, span, options);
    sum += span.start === successorsPrefix(subject.keys) ? Math.floor(count / KEYS_PER_SUCCESSOR) : count;
  }
  return sum;
}

/**
 * Returns the log time, which is the cluster's clock for delays. Only a write reports it, so this sends an empty
 * `move`.
 */
export async function readLogTime({ context, keys }: Subject, options?: WaitOptions): Promise<number> {
  const [time] = (await context.store.write(transaction([{ kind: "move", from: keys.waiting, limit: 0 }]), options))
    .results;
  assert(time?.kind === "move", "a step has a result of its kind");
  return time.logTimeMs;
}

export async function countKeys(
  store: KeyValueStore,
  range: KeyRange,
  options: WaitOptions | undefined,
): Promise<number> {
  return (await store.scan({ range, limit: 0 }, options)).count;
}
