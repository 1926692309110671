/**
 * The calls that change jobs from outside of their workers, such as `cancel` and `clear`.
 *
 * Invariants
 * QO1  Each change requires that the job is as it was read. A change of an active job also writes its worker's key, or
 *      requires that key to be absent. So the worker records nothing until it has seen the change (QS2).
 */
import type { TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { WaitOptions } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import { assertInteger, assertOneOf, assertWaitOptions, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";
import { JOB_STATES } from "../job-info.ts";
import type { Retention } from "../job-options.ts";
import { readLogTime, spanOf, spansOf, type Span } from "../queue-counts.ts";
import { exists, isAbsent, isUnchanged, NO_BYTES, originOf, UNSORTED_LANE } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import type { Queue } from "../queue.ts";
import { changedJob } from "../read-job.ts";
import { changeAll, partlyDone } from "./bulk.ts";
import { deadRemoval } from "./dead-letters.ts";
import { findLive, lastUnder, stateOf, workerOf, type Found } from "./find.ts";
import { currentHeader } from "./inspection.ts";
import {
  dropData,
  dropSuccessor,
  emptyMove,
  promoteSuccessor,
  successorsPrefix,
  takeOut,
  takeOutOfGroup,
} from "./job-steps.ts";
import { deadLetterIfLost } from "./lost-jobs.ts";
import { readSuspensions, suspensionKeyOf, withSuspension } from "./suspensions.ts";
import { clearKeptUntil, keepAfterEnd, retentionOf, trimKept } from "./retention.ts";
import { QueueSettings } from "./settings.ts";
import { searchSuccessor } from "./successors.ts";

type Steps = readonly TransactionOperation[];

/**
 * Wraps the steps in a transaction that requires the job to be unchanged. For an active job, it also rewrites the key
 * of the job's worker, or requires that key to be gone, so that the worker notices the change (QO1). For a job that is
 * suspended in memory, the steps must change its suspension record instead (QW7).
 */
export async function guarded(
  { context, keys }: AnyQueue,
  { entry, suspensionRecord }: Found,
  steps: Steps,
  options?: WaitOptions,
): Promise<TransactionCommand> {
  const isAsRead = isUnchanged(entry.key, entry.modRevision);
  if (suspensionRecord !== undefined) {
    return transaction(steps, [isAsRead, isUnchanged(suspensionRecord.key, suspensionRecord.modRevision)]);
  }
  const worker = workerOf(keys, entry.key);
  if (worker === undefined) return transaction(steps, [isAsRead]);
  const key = keys.workers + worker;
  // The worker may suspend the job in memory meanwhile. Only the job's suspension record shows that, so the transaction
  // checks it too.
  const stillRuns = [isAsRead, isAbsent(suspensionKeyOf(keys, entry.key))];
  const { entry: alive } = await context.store.get({ key }, options);
  if (alive === undefined) return transaction(steps, [...stillRuns, isAbsent(key)]);
  return transaction(
    [...steps, { kind: "set", key, value: alive.value, keepLifetime: true }],
    [...stillRuns, exists(key)],
  );
}

/**
 * Finds a job that has not ended and applies steps to it, again and again until no other write comes in between.
 * @param stepsOf returns the steps, or the result of the call if there is nothing to change
 * @returns `undefined` if there is no such job
 */
export async function change(
  queue: AnyQueue,
  id: string,
  options: WaitOptions | undefined,
  stepsOf: (found: Found) => Steps | boolean | Promise<Steps | boolean>,
): Promise<boolean | undefined> {
  assertWaitOptions(options);
  for (;;) {
    const found = await findLive(queue, id, options);
    if (found === undefined) return void (await deadLetterIfLost(queue, id, options));
    const steps = await stepsOf(found);
    if (typeof steps === "boolean") return steps;
    if ((await queue.context.store.write(await guarded(queue, found, steps, options), options)).succeeded) return true;
  }
}

/**
 * Returns the operations that delete a job that has not ended, with its stored step results and with its successor,
 * which is the job that `replace: "next"` has queued behind it.
 * @param successorSteps can be `promoteSuccessor`, with which the successor stays and gets the id
 */
export function removalOf(
  { keys }: AnyQueue,
  { id, entry, header }: Found,
  successorSteps: typeof dropSuccessor = dropSuccessor,
): Steps {
  const { key, version } = entry;
  if (key.startsWith(successorsPrefix(keys))) return dropSuccessor(keys, id);
  const notes = version === 1 ? [] : [keys.returns(key), ...keys.wakesOf(key)];
  if (key.startsWith(keys.active)) notes.push(suspensionKeyOf(keys, key));
  return [
    ...(key.startsWith(keys.blocked) ? takeOut(keys, key, header) : takeOutOfGroup(keys, key, header)),
    ...dropData(keys, originOf(entry, header)),
    ...(header.id === undefined ? [] : successorSteps(keys, id)),
    ...notes.map((note) => ({ kind: "delete", key: note }) as const),
  ];
}

export async function removeJob(queue: AnyQueue, id: string, options?: WaitOptions): Promise<boolean> {
  const { context, keys } = queue;
  for (;;) {
    let active: Found | undefined;
    const isRemoved = await change(queue, id, options, (found) => {
      active = found.entry.key.startsWith(keys.active) && found.suspensionRecord === undefined ? found : undefined;
      return active === undefined && removalOf(queue, found);
    });
    if (active === undefined) return isRemoved ?? false;
    // An active job stays, but its successor waits, and so can be removed (QJ1).
    const entry = active.header.id === undefined ? undefined : (await searchSuccessor(queue, id, options)).entry;
    if (entry === undefined) {
      // If the active job has ended meanwhile, its successor may be in the wait queue by now. So may the job itself: a
      // suspended job seems active if it moved to the wait queue just before its suspension record was read.
      if ((await lastUnder(queue, active.entry.key, options)) === undefined) continue;
      return false;
    }
    const removal = transaction(dropSuccessor(keys, id), [exists(entry.key)]);
    if ((await context.store.write(removal, options)).succeeded) return true;
  }
}

export async function cancelJob(queue: AnyQueue, id: string, options?: WaitOptions): Promise<boolean> {
  const { context } = queue;
  assertWaitOptions(options);
  const settings = new QueueSettings(queue, {});
  const [logTimeMs] = await Promise.all([readLogTime(queue, options), settings.read(options)]);
  let retention: Retention | undefined;
  const isCancelled = await change(queue, id, options, async (found) => {
    retention = retentionOf(settings, found.header, "completed");
    if (retention === undefined) return removalOf(queue, found);
    const job = changedJob(found, context.clock.wallMs(), { id: found.id });
    const { used = 0, startedAt = job.header.startedAt, progress } = await currentHeader(queue, found, options);
    const kept = { ...job, header: { ...job.header, used, startedAt, progress } };
    return [...removalOf(queue, found), ...keepAfterEnd(queue, "cancelled", kept, retention, logTimeMs)];
  }).catch((error: unknown) => {
    // A full store may have no room to keep the job as cancelled, so the job is simply deleted.
    if (isFull(error)) return change(queue, id, options, (found) => removalOf(queue, found));
    throw error;
  });
  if (retention?.count !== undefined) {
    await trimKept(queue, { state: "cancelled", count: retention.count }, options).catch((error: unknown) => {
      // An outage is ignored here, because the job is already cancelled and the next `cancel` trims the kept jobs
      // again.
      if (!isOutage(error)) throw partlyDone(error);
    });
  }
  return isCancelled ?? false;
}

export async function clearJobs(
  queue: AnyQueue,
  options: Parameters<Queue<unknown>["clear"]>[0] = {},
): Promise<number> {
  assertWaitOptions(options, ["states", "olderThanMs"]);
  const { states = ["waiting", "delayed"], olderThanMs = 0, ...call } = options;
  assertInteger("olderThanMs", olderThanMs, 0, Number.MAX_SAFE_INTEGER);
  if (!Array.isArray(states)) throw new AspenError("invalid_request", 'states is an array, such as ["dead"]');
  if (states.length === 0) {
    throw new AspenError("invalid_request", 'states is empty; name at least one, as in ["dead"]');
  }
  for (const state of states) assertOneOf("a state", state, JOB_STATES);
  const logTimeMs = await readLogTime(queue, call);
  const newestMs = olderThanMs === 0 ? Infinity : queue.context.clock.wallMs() - olderThanMs;
  let count = 0;
  for (const state of JOB_STATES.filter((each) => states.includes(each))) {
    if (state === "completed" || state === "cancelled") {
      count += await (olderThanMs === 0
        ? trimKept(queue, { state, count: 0 }, call)
        : clearKeptUntil(queue, state, logTimeMs - olderThanMs, call));
      continue;
    }
    const spans = await spansOf(queue, state, call, logTimeMs);
    const { active } = queue.keys;
    const records = state === "active" || state === "delayed" ? await readSuspensions(queue, active, call) : undefined;
    if (state === "delayed" && records?.size !== 0) spans.unshift(spanOf(active));
    // Successors go first, because deleting the job before one moves it to a key that this call has already passed.
    const isOfSuccessors = ({ start }: Span): number => Number(start === successorsPrefix(queue.keys));
    for (const span of spans.toSorted((left, right) => isOfSuccessors(right) - isOfSuccessors(left))) {
      count += await changeAll(queue, span, call, (stored) => {
        const found = withSuspension(stored, records?.get(stored.entry.key));
        if (span.start === active && stateOf(queue, found) !== state) return undefined;
        if (found.header.at > newestMs) return undefined;
        if (state === "dead") return deadRemoval(queue, found);
        const isSpared = state === "waiting" && !states.includes("delayed") && hasDelayLeft(queue, found, logTimeMs);
        return isSpared ? undefined : guarded(queue, found, removalOf(queue, found, promoteSuccessor), call);
      });
    }
  }
  return count;
}

/**
 * Whether a job that waits for its group or its id still has some of its own delay left. Such a job counts as waiting,
 * and the time in its key is when it was added instead of when it is due.
 */
function hasDelayLeft({ keys }: AnyQueue, { entry: { key }, header }: Found, logTimeMs: number): boolean {
  const isBehind = [keys.blocked, keys.waiting + UNSORTED_LANE, successorsPrefix(keys)].some((prefix) =>
    key.startsWith(prefix),
  );
  return isBehind && (stampOf(key)?.dueMs ?? 0) + (header.delayMs ?? 0) > logTimeMs && (header.delayMs ?? 0) > 0;
}

export async function pauseQueue({ context, keys }: AnyQueue, options?: WaitOptions): Promise<void> {
  assertWaitOptions(options);
  await context.store.write(
    transaction([{ kind: "set", key: keys.paused, value: NO_BYTES }, emptyMove(keys)]),
    options,
  );
}

export async function resumeQueue({ context, keys }: AnyQueue, options?: WaitOptions): Promise<void> {
  assertWaitOptions(options);
  await context.store.write({ kind: "delete", key: keys.paused }, options);
}
