/**
 * Ends the waits of a job early.
 *
 * A wake ends the sleep that it names, or else the job's delay, backoffs and snooze. It marks the stored waits that it
 * ends, so it cannot end one that begins later (QW5). Only a snooze has no record.
 * For that, a key below `wakes/` tells the worker that a snooze of the current run ends at once.
 */
import type { TransactionOperation } from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import { isSleep } from "@aspenjs/steps/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { assertWaitOptions, escapeName, transaction } from "@aspenjs/store-kit/internal/primitives";
import { hasEnded } from "../migrations/sleeps.ts";
import { readLogTime } from "../queue-counts.ts";
import { identityOf, isUnchanged, NO_BYTES, originOf, UNSORTED_LANE } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC } from "../queue-parts.ts";
import type { Queue } from "../queue.ts";
import { changedJob } from "../read-job.ts";
import { readWaits, type StoredWait } from "./stored-journal.ts";
import { storedValue } from "../stored-job.ts";
import { change } from "./control.ts";
import type { Found } from "./find.ts";
import { emptyMove, takeOut, wokenKey } from "./job-steps.ts";
import { sleepsInWaitQueue } from "./sleeps.ts";

/** A key under `wakes/` is deleted when its run ends. It also expires, so that none can stay for ever. */
const WAKE_TTL_MS = 7 * 86_400_000;

/** How many waits one transaction marks. */
const MARKS_MAX = 300;

interface Wake {
  readonly queue: AnyQueue;
  /** The name of the sleep to end, or `false` to end the waits that are not sleeps. */
  readonly sleep: string | false;
  readonly logTimeMs: number;
  readonly call: WaitOptions;
}

type Steps = TransactionOperation[];

export async function wakeJob(
  queue: AnyQueue,
  id: string,
  options?: Parameters<Queue<unknown>["wake"]>[1],
): Promise<boolean> {
  assertWaitOptions(options, ["sleep"]);
  const { sleep = false, ...call } = options ?? {};
  if (sleep !== false) escapeName("sleep, unless it is false,", sleep);
  const wake = { queue, sleep, call, logTimeMs: await readLogTime(queue, call) };
  const { keys } = queue;
  const isWoken = await change(queue, id, call, (found) => {
    const { key, version } = found.entry;
    const isInGroup = key.startsWith(keys.blocked) || key.startsWith(keys.waiting + UNSORTED_LANE);
    // A key that was moved belongs to a job that runs, or that a slow worker may take back.
    return version > 1 && !isInGroup ? wakeInWorker(wake, found) : wakeInWaitQueue(wake, found, isInGroup);
  });
  return isWoken ?? false;
}

async function wakeInWorker(wake: Wake, found: Found): Promise<Steps | boolean> {
  const { keys } = wake.queue;
  const waits = await chosenWaits(wake, found);
  const [ofSnooze, ofWaits] = keys.wakesOf(found.entry.key);
  const { suspensionRecord } = found;
  const endsOnlyWaits = typeof wake.sleep === "string" || (suspensionRecord !== undefined && waits.length > 0);
  const notices = [...(endsOnlyWaits ? [] : [ofSnooze]), ...(waits.length === 0 ? [] : [ofWaits])];
  const sets = notices.map((key) => ({ kind: "set", key, value: NO_BYTES, ttlMs: WAKE_TTL_MS }) as const);
  // Rewriting a suspension record raises its version, which tells the worker to read the job's keys under `wakes/`
  // (QW7).
  const touch =
    suspensionRecord === undefined
      ? []
      : [{ kind: "set", key: suspensionRecord.key, value: suspensionRecord.value } as const];
  return notices.length > 0 && [...sets, ...touch, ...(await markingSteps(wake, waits))];
}

async function wakeInWaitQueue(wake: Wake, found: Found, isInGroup: boolean): Promise<Steps | boolean> {
  const { queue, sleep, logTimeMs } = wake;
  const { context, keys } = queue;
  const { id, entry, header } = found;
  const isNamed = typeof sleep === "string";
  const isDelayed = (header.delayMs ?? 0) > 0 && (isInGroup || (stampOf(entry.key)?.dueMs ?? 0) > logTimeMs);
  const makeDue = (asleep: string | undefined): Steps => {
    const identity = identityOf(entry.key, header);
    const job = changedJob(found, context.clock.wallMs(), { id, identity, delayMs: 0, runAt: undefined, asleep });
    return isInGroup
      ? [{ kind: "set", key: entry.key, value: storedValue(job) }]
      : [...takeOut(keys, entry.key, header), ...keys.putInWaitQueue(job)];
  };
  const sleeps = isDelayed ? await sleepsInWaitQueue(queue, found, wake.call) : undefined;
  // The job waits for a delay, a backoff or a snooze. Sleeps that it has begun beside that go on.
  if (isDelayed && sleeps === undefined && !isNamed) return makeDue(header.asleep);
  const waits = await chosenWaits(wake, found);
  if (sleeps === undefined) return waits.length > 0 ? markingSteps(wake, waits) : !isNamed;
  const ended = sleeps.find(({ name }) => name === sleep);
  if (ended !== undefined || waits.length > 0) return [...(await markingSteps(wake, waits)), ...makeDue(ended?.name)];
  // The suspended handler may still be doing untracked work, and be about to snooze. `takeBack` reads this key.
  return !isNamed && [{ kind: "set", key: wokenKey(keys, header.origin ?? ""), value: NO_BYTES }, emptyMove(keys)];
}

async function chosenWaits({ queue, sleep, call }: Wake, { entry, header }: Found): Promise<StoredWait[]> {
  const origin = originOf(entry, header);
  if (origin === undefined || (typeof sleep === "string" && (await hasEnded(queue, origin, sleep, call)))) return [];
  const waits = await readWaits(queue, origin, call);
  return waits.filter(({ name, wait }) => sleep === (isSleep(wait) && name));
}

/** Returns the steps that mark the waits as woken. Those that would not fit into one transaction are marked at once. */
async function markingSteps({ queue, logTimeMs, call }: Wake, waits: readonly StoredWait[]): Promise<Steps> {
  const marks = waits.map(({ entry: { key, modRevision }, wait }) =>
    transaction(
      [{ kind: "set", key, value: JSON_CODEC.encode({ wokenMs: logTimeMs, ...wait }) }],
      [isUnchanged(key, modRevision)],
    ),
  );
  while (marks.length > MARKS_MAX) await queue.context.store.write(transaction(marks.splice(0, MARKS_MAX)), call);
  return [...marks, emptyMove(queue.keys)];
}
