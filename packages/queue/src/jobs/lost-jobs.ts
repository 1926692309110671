/**
 * Repairs a queue after the key of a job was lost, which disk damage can cause on a single node. The keys that reserve
 * the job's id (QK2) and its group (QK3) would otherwise stay for ever, and block all later jobs with that id or group.
 */
import type { TransactionCommand } from "@aspenjs/kv";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { logFailure } from "../failure-log.ts";
import { spanOf, spansBetween } from "../queue-counts.ts";
import { exists, isAbsent, isEmpty, isUnchanged, nearStamp, NO_BYTES, prefixRange, stampIn } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { changedJob } from "../read-job.ts";
import { storedValue } from "../stored-job.ts";
import { idIn, readJob, searchJob } from "./find.ts";
import { promoteSuccessor, takeOutOfGroup } from "./job-steps.ts";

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
  const { succeeded } = await context.store.write(transaction(steps, [...isNowhere, ...(isStuck ?? [])]), options);
  if (succeeded) logFailure(queue, error, { id, attempt: header.used ?? 0, isDead: true });
  return succeeded;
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
