/**
 * Repairs a queue after the key of a job was lost, which disk damage can cause on a single node. The keys that reserve
 * the job's id (QK2) and its group (QK3) would otherwise stay for ever, and block all later jobs with that id or group.
 */
import type { TransactionCommand } from "@aspenjs/api";
import { scanAll } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { unescapeName } from "../../names.ts";
import type { WaitOptions } from "../../signals.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { countKeys, spanOf, spansBetween } from "../queue-counts.ts";
import { exists, isAbsent, isEmpty, isUnchanged, nearStamp, NO_BYTES, prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { changedJob } from "../read-job.ts";
import { storedValue } from "../stored-job.ts";
import { writeAll } from "./bulk.ts";
import { idIn, lastUnder, readJob, searchJob } from "./find.ts";
import { promoteSuccessor, successorsPrefix, takeOutOfGroup } from "./job-steps.ts";

/** A queue with more jobs than this is searched for lost jobs only if some job is blocked by its group. */
const SEARCHED_JOBS_MAX = 10_000;

/**
 * If the id is reserved but its job is nowhere, this frees the id and the group, and records a dead letter without
 * data.
 * @returns whether the job was lost
 */
export async function deadLetterIfLost(queue: AnyQueue, id: string, options?: WaitOptions): Promise<boolean> {
  const { context, keys } = queue;
  const { missing } = await searchJob(queue, id, options);
  if (missing === undefined) return false;
  const { idEntry, tried, workers } = missing;
  const { header } = await readJob(queue, idEntry, options);
  const otherWorkers = spansBetween(
    keys.active,
    workers.map((prefix) => spanOf(prefix)),
  );
  const isNowhere = [
    exists(idEntry.key),
    ...tried.map(isAbsent),
    ...otherWorkers.map((range) => ({ ...isEmpty(""), range })),
  ];
  const isStuck = header.group === undefined ? undefined : await ifGroupIsStuck(queue, header.group, options);
  const error = "the job's record is missing; the disk may be damaged";
  const value = storedValue(changedJob({ header, payload: NO_BYTES }, context.clock.wallMs(), { error, isLost: true }));
  const steps = [
    ...takeOutOfGroup(keys, idEntry.key, isStuck === undefined ? {} : header),
    ...promoteSuccessor(keys, id),
    { kind: "append", prefix: keys.deadPrefix(id), value } as const,
  ];
  return (await context.store.write(transaction(steps, [...isNowhere, ...(isStuck ?? [])]), options)).succeeded;
}

/**
 * Checks that no job of the group is queued or active, so that nothing would ever release its blocked jobs.
 * @returns the conditions that hold while this stays so, or `undefined` if the group has such a job
 */
async function ifGroupIsStuck(
  queue: AnyQueue,
  group: string,
  options?: WaitOptions,
): Promise<TransactionCommand["compares"] | undefined> {
  const { context, keys } = queue;
  const { key, blocked } = keys.group(group);
  const { entry: taken } = await context.store.get({ key }, options);
  const stamps = await stampsUnder(queue, blocked, options);
  for await (const idEntry of scanAll(context.store, { range: prefixRange(keys.ids) }, options)) {
    if (stamps.has(nearStamp(idEntry.key, -1)) || (await readJob(queue, idEntry, options)).header.group !== group) {
      continue;
    }
    const { entry } = await searchJob(queue, idIn(keys.ids, idEntry.key), options);
    if (entry?.key.startsWith(blocked) === false) return undefined;
  }
  const [first] = stamps;
  return [isUnchanged(key, taken?.modRevision), first === undefined ? isEmpty(blocked) : exists(blocked + first)];
}

async function stampsUnder(
  { context }: AnyQueue,
  prefix: string,
  options?: WaitOptions,
): Promise<Set<string | undefined>> {
  const stamps = new Set<string>();
  for await (const { key } of scanAll(context.store, { range: prefixRange(prefix), keysOnly: true }, options)) {
    stamps.add(stampIn(key));
  }
  return stamps;
}

/** Finds each reserved id whose job is missing, turns that job into a dead letter, and reports it. */
export async function deadLetterLostJobs(
  queue: AnyQueue,
  report: (error: unknown) => void,
  options: WaitOptions,
): Promise<void> {
  const { context, keys } = queue;
  const ids = { range: prefixRange(keys.ids), keysOnly: true };
  const { count, revision } = await context.store.scan({ ...ids, limit: 1 }, options);
  if (count === 0) return;
  const isGroupWaiting = (await lastUnder(queue, keys.blocked, options)) !== undefined;
  if (!isGroupWaiting && (await countKeys(context.store, prefixRange(keys.jobs), options)) > SEARCHED_JOBS_MAX) return;
  const stamps = await stampsUnder(queue, keys.jobs, options);
  for await (const { key, modRevision } of scanAll(context.store, ids, options)) {
    const id = idIn(keys.ids, key);
    if (modRevision > revision || stamps.has(nearStamp(key, -1))) continue;
    if (!(await deadLetterIfLost(queue, id, options))) continue;
    report(new AspenError("corrupt", `the record of job "${id}" is missing; add the job again`, { details: { id } }));
  }
}

/**
 * Queues the jobs from `replace: "next"` whose id is free. A worker of release 0.4.0 leaves them behind when it ends a
 * job.
 */
export async function promoteLeftSuccessors(queue: AnyQueue, options: WaitOptions): Promise<void> {
  const { context, keys } = queue;
  const prefix = successorsPrefix(keys);
  const ids = new Set<string>();
  for await (const { key } of scanAll(context.store, { range: prefixRange(prefix), keysOnly: true }, options)) {
    ids.add(unescapeName(key.slice(prefix.length, key.indexOf("/", prefix.length))));
  }
  await writeAll(
    queue,
    [...ids].map((id) => transaction(promoteSuccessor(keys, id), [isEmpty(keys.idPrefix(id))])),
    options,
  );
}
