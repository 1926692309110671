/**
 * Searches a queue for two things to repair: ids whose job is lost (`lost-jobs.ts`), and jobs from `replace: "next"`
 * whose id is free (`migrations/stranded-successors.ts`). It also deletes the staged
 * keys that were never committed (`staged-ids.ts`).
 *
 * No call here reads more than a fixed number of keys, unless it finds a lost job. A small queue is searched at once. A
 * large one is searched in a pass: a walk over its ids and then its successors, one page every `PAGE_INTERVAL_MS`. All
 * workers share the pass through two keys, so more workers do not cost more, and a restart loses no progress.
 *
 *     search/position   the key at which the next page begins; it exists while a pass is under way
 *     search/rest       exists for `PAGE_INTERVAL_MS` after a worker has taken a page
 */
import type { KeyValueEntry, TransactionCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { scanAll, text, type WaitOptions } from "@aspenjs/store-kit";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { queueStrandedSuccessors } from "../migrations/stranded-successors.ts";
import { spanOf } from "../queue-counts.ts";
import { isAbsent, isUnchanged, laneOf, nearStamp, NO_BYTES, prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { jobOf } from "../read-job.ts";
import { idIn } from "./find.ts";
import { emptyMove, successorsPrefix } from "./job-steps.ts";
import { deadLetterIfLost } from "./lost-jobs.ts";
import { dropStagedIds } from "./staged-ids.ts";

export const PAGE_INTERVAL_MS = 30_000;
const PAGE_KEYS = 1_000;
/** A queue with more jobs than this is large. It is searched for lost jobs only if some job is blocked by its group. */
const SMALL_JOBS_MAX = 10_000;
const READS_AT_A_TIME = 50;
/** How long the position of a pass is kept when no worker continues it. */
const POSITION_TTL_MS = 7 * 86_400_000;

type Report = (error: unknown) => void;

/**
 * Searches a small queue, and begins or continues a pass over a large one.
 * @returns whether a pass is under way, for which the caller should call `continuePass` after `PAGE_INTERVAL_MS`
 */
export async function searchQueue(queue: AnyQueue, report: Report, options: WaitOptions): Promise<boolean> {
  const { keys } = queue;
  await dropStagedIds(queue, options);
  const areIdsLeft =
    (await hasKeys(queue, keys.ids, options)) &&
    !(await searchIfSmall(queue, report, options)) &&
    (await hasKeys(queue, keys.blocked, options));
  const nextSuccessor = await queueStrandedSuccessors(queue, successorsPrefix(keys), options);
  return continuePass(queue, report, options, areIdsLeft ? keys.ids : nextSuccessor);
}

/**
 * Searches the next page of the pass, unless a worker has just taken one.
 * @param first the key at which to begin a pass if none is under way
 * @returns whether a pass is still under way
 */
export async function continuePass(
  queue: AnyQueue,
  report: Report,
  options: WaitOptions,
  first?: string,
): Promise<boolean> {
  const { context, keys } = queue;
  const folder = `${keys.prefix}search/`;
  const [position, pause] = [`${folder}position`, `${folder}rest`];
  const { entries } = await context.store.scan({ range: prefixRange(folder) }, options);
  if (entries.some(({ key }) => key === pause)) return true;
  const stored = entries.find(({ key }) => key === position);
  // The position is stored without the queue's prefix, which differs between clients with different namespaces.
  const start = stored === undefined ? first : keys.prefix + text().decode(stored.value);
  if (start === undefined) return false;
  const moveTo = (key: string): TransactionCommand["success"] => [
    { kind: "set", key: position, value: text().encode(key.slice(keys.prefix.length)), ttlMs: POSITION_TTL_MS },
    emptyMove(keys),
  ];
  const take = transaction(
    [{ kind: "set", key: pause, value: NO_BYTES, ttlMs: PAGE_INTERVAL_MS }, ...moveTo(start)],
    [isAbsent(pause), isUnchanged(position, stored?.modRevision)],
  );
  const { succeeded, revision } = await context.store.write(take, options);
  if (!succeeded) return true;
  const next = start.startsWith(keys.ids)
    ? ((await searchIds(queue, start, report, options)) ??
      (await queueStrandedSuccessors(queue, successorsPrefix(keys), options)))
    : await queueStrandedSuccessors(queue, start, options);
  const steps = next === undefined ? [{ kind: "deleteRange", range: prefixRange(folder) } as const] : moveTo(next);
  await context.store.write(transaction(steps, [isUnchanged(position, revision)]), options);
  return next !== undefined;
}

async function hasKeys({ context }: AnyQueue, prefix: string, options: WaitOptions): Promise<boolean> {
  return (await context.store.scan({ range: prefixRange(prefix), limit: 1, keysOnly: true }, options)).count > 0;
}

/**
 * Compares all ids with all jobs. The jobs are not counted first, because a count visits every key.
 * @returns `false` if the queue is too large for that
 */
async function searchIfSmall(queue: AnyQueue, report: Report, options: WaitOptions): Promise<boolean> {
  const { context, keys } = queue;
  const ids = { range: prefixRange(keys.ids), keysOnly: true };
  const { revision } = await context.store.scan({ ...ids, limit: 1 }, options);
  const stamps = new Set<string | undefined>();
  for await (const { key } of scanAll(context.store, { range: prefixRange(keys.jobs), keysOnly: true }, options)) {
    if (stamps.add(stampIn(key)).size > SMALL_JOBS_MAX) return false;
  }
  for await (const { key, modRevision } of scanAll(context.store, ids, options)) {
    if (modRevision <= revision && !stamps.has(nearStamp(key, -1))) await repairIfLost(queue, key, report, options);
  }
  return true;
}

/** Checks that each id on one page still has its job. @returns the start of the next page, if there is one */
async function searchIds(
  queue: AnyQueue,
  start: string,
  report: Report,
  options: WaitOptions,
): Promise<string | undefined> {
  const range = spanOf(start, spanOf(queue.keys.ids).end);
  const { entries, isTruncated } = await queue.context.store.scan({ range, limit: PAGE_KEYS }, options);
  for (let at = 0; at < entries.length; at += READS_AT_A_TIME) {
    const some = entries.slice(at, at + READS_AT_A_TIME);
    const areWaiting = await Promise.all(some.map((entry) => isWaiting(queue, entry, options)));
    for (const { key } of some.filter((_, place) => !areWaiting[place])) {
      await repairIfLost(queue, key, report, options);
    }
  }
  return isTruncated ? entries.at(-1)?.key : undefined;
}

/**
 * Whether the job of an id is in the wait queue or blocked by its group, as nearly all jobs of a backlog are. This
 * check is much cheaper than a full search.
 */
async function isWaiting(queue: AnyQueue, { key, value }: KeyValueEntry, options: WaitOptions): Promise<boolean> {
  const { keys } = queue;
  const { priority, group } = jobOf(value).header;
  const stamp = nearStamp(key, -1);
  if (group !== undefined && (await hasKeys(queue, keys.group(group).blocked + stamp, options))) return true;
  return hasKeys(queue, keys.waiting + laneOf(priority) + stamp, options);
}

async function repairIfLost(queue: AnyQueue, idKey: string, report: Report, options: WaitOptions): Promise<void> {
  const id = idIn(queue.keys.ids, idKey);
  if (!(await deadLetterIfLost(queue, id, options))) return;
  report(new AspenError("corrupt", `the record of job "${id}" is missing; add the job again`, { details: { id } }));
}
