import { type KeyValueEntry, limits, type TransactionCommand } from "@aspenjs/kv";
import { epochMsOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { scanAll, type WaitOptions } from "@aspenjs/store-kit";
import { assertInteger, assertWaitOptions, transaction } from "@aspenjs/store-kit/internal/primitives";
import { spanOf } from "../queue-counts.ts";
import { exists, identityOf, isEmpty, NO_BYTES, originOf, prefixRange } from "../queue-keys.ts";
import type { AnyQueue, QueueParts } from "../queue-parts.ts";
import type { DeadJob, DeadLetters } from "../queue.ts";
import { planRepetitions } from "./stored-journal.ts";
import { changeAll } from "./bulk.ts";
import { deadPrefixOf, type Found, foundAt, hasId, idIn, infoOf, readJob } from "./find.ts";
import { dropData } from "./job-steps.ts";

/**
 * The error shown for a dead job that has none stored. In a full cluster, a job is moved to the dead letters unchanged.
 */
const NO_REASON = { name: "Error", message: "the cluster was too full to store the error" };
/** How many stored failures of one job a transaction changes. The number of its operations is limited. */
const REPETITIONS_MAX = 500;

export async function listDead<Job>(
  queue: QueueParts<Job>,
  options: Parameters<DeadLetters<Job>["list"]>[0] = {},
): Promise<DeadJob<Job>[]> {
  assertWaitOptions(options, ["limit", "after"]);
  const { context, keys } = queue;
  const { limit = Infinity, after, ...call } = options;
  if (options.limit !== undefined) assertInteger("the limit", limit, 1, limits.scanLimitMax);
  const start = after === undefined ? keys.dead : spanOf(await deadPrefixOf(queue, after, call)).end;
  const range = spanOf(start, spanOf(keys.dead).end);
  const jobs: DeadJob<Job>[] = [];
  let lastId: string | undefined;
  for await (const entry of scanAll(
    context.store,
    { range, pageEntries: Math.min(limit + 1, limits.scanLimitMax) },
    call,
  )) {
    const storedId = idIn(keys.dead, entry.key);
    // Several dead jobs may have the same id. They all go on one page, because the next page starts after that id.
    if (jobs.length >= limit && storedId !== lastId) break;
    lastId = storedId;
    const found = await foundAt(queue, entry, call);
    const { id, job, attempts, error: reason = NO_REASON } = infoOf(queue, storedId, "dead", found);
    jobs.push({ id, job, attempts, error: found.header.error ?? reason.message, reason, failedAtMs: found.header.at });
  }
  return jobs;
}

export function deadRemoval({ keys }: AnyQueue, { entry, header }: Found): TransactionCommand {
  return transaction(
    [{ kind: "delete", key: entry.key }, ...dropData(keys, originOf(entry, header))],
    [exists(entry.key)],
  );
}

type OptionsOf<Method extends "retry" | "remove"> = Parameters<DeadLetters<unknown>[Method]>[1];

export async function removeDead(queue: AnyQueue, id: string, options: OptionsOf<"remove"> = {}): Promise<boolean> {
  assertWaitOptions(options, ["failedAtMs"]);
  const { failedAtMs, ...call } = options ?? {};
  assertFailedAtMs(failedAtMs);
  const removal = (found: Found) =>
    hasId(found, id) && (failedAtMs ?? found.header.at) === found.header.at ? deadRemoval(queue, found) : undefined;
  return (await changeAll(queue, prefixRange(await deadPrefixOf(queue, id, call)), call, removal)) > 0;
}

/** Returns the transaction that puts a dead job back in the queue, with fresh attempts and its stored step results. */
async function retryCommand(
  queue: AnyQueue,
  { id, entry, header, payload }: Found,
  repeatFailedSteps: boolean,
  call: WaitOptions,
): Promise<TransactionCommand> {
  const {
    at: _at,
    used: _used,
    error: _error,
    reason: _reason,
    delayMs: _delayMs,
    runAt: _runAt,
    trial: _trial,
    crashes: _crashes,
    isSnoozed: _isSnoozed,
    suspension: _suspension,
    ...settings
  } = header;
  const origin = originOf(entry, header);
  const { steps } = queue.storeJob({ ...settings, id, identity: identityOf(entry.key, header), origin }, payload);
  const compares = [exists(entry.key), isEmpty(queue.keys.idPrefix(id))];
  const repetitions = repeatFailedSteps && origin !== undefined ? await planRepetitions(queue, origin, call) : [];
  // One transaction cannot change thousands of keys, so the surplus is changed first. Those writes also require that
  // the job is still dead and its id is free, so a retry that is rejected changes nothing.
  while (repetitions.length > REPETITIONS_MAX) {
    await queue.context.store.write(transaction(repetitions.splice(0, REPETITIONS_MAX), compares), call);
  }
  return transaction([{ kind: "delete", key: entry.key }, ...repetitions, ...steps], compares);
}

function assertFailedAtMs(given: unknown): void {
  if (given !== undefined) assertInteger("failedAtMs", given, 0, Number.MAX_SAFE_INTEGER);
}

function assertRepeatFailedSteps(given: unknown): void {
  if (typeof given !== "boolean") throw new AspenError("invalid_request", "repeatFailedSteps must be true or false");
}

export async function retryDead(queue: AnyQueue, id: string, given: OptionsOf<"retry"> = {}): Promise<boolean> {
  assertWaitOptions(given, ["failedAtMs", "repeatFailedSteps"]);
  const { context, keys } = queue;
  const { failedAtMs, repeatFailedSteps = false, ...options } = given ?? {};
  assertFailedAtMs(failedAtMs);
  assertRepeatFailedSteps(repeatFailedSteps);
  const newestFirst = { range: prefixRange(await deadPrefixOf(queue, id, options)), reverse: true, pageEntries: 8 };
  let entry: KeyValueEntry | undefined;
  for await (const each of scanAll(context.store, newestFirst, options)) {
    const dead = await foundAt(queue, each, options);
    if (!hasId(dead, id) || (failedAtMs ?? dead.header.at) !== dead.header.at) continue;
    entry = each;
    break;
  }
  if (entry === undefined) return false;
  const found = { ...(await readJob(queue, entry, options)), id: idIn(keys.dead, entry.key), entry };
  const ifFree = await retryCommand(queue, found, repeatFailedSteps, options);
  const [result] = (await context.store.write(transaction([ifFree], [exists(entry.key)]), options)).results;
  if (result?.kind !== "transaction") return false;
  if (result.succeeded) return true;
  throw new AspenError("conflict", "another job with this id waits or runs; retry the dead one when that has ended", {
    details: { id, outcome: "not_applied" },
  });
}

export async function retryAllDead(
  queue: AnyQueue,
  options: Parameters<DeadLetters<unknown>["retryAll"]>[0] = {},
): Promise<number> {
  assertWaitOptions(options, ["error", "since", "until", "repeatFailedSteps"]);
  const { error, since, until, repeatFailedSteps = false, ...call } = options ?? {};
  assertRepeatFailedSteps(repeatFailedSteps);
  if (error !== undefined && (typeof error !== "string" || error === "")) {
    throw new AspenError(
      "invalid_request",
      "error is a text that the message contains, and is not empty; to retry all jobs, leave it out",
    );
  }
  const sinceMs = since === undefined ? -Infinity : epochMsOf("since", since);
  const untilMs = until === undefined ? Infinity : epochMsOf("until", until);
  const isChosen = ({ header: { at, error: message = "" } }: Found): boolean =>
    at >= sinceMs && at <= untilMs && message.includes(error ?? "");
  const isLastChosen = async (found: Found): Promise<boolean> => {
    const range = spanOf(`${found.entry.key}\u0000`, spanOf(queue.keys.deadPrefix(found.id)).end);
    for await (const later of scanAll(queue.context.store, { range }, call)) {
      if (isChosen(await foundAt(queue, later, call))) return false;
    }
    return true;
  };
  return changeAll(queue, prefixRange(queue.keys.dead), call, async (found, next) => {
    // A job whose content is gone stays dead.
    if (found.payload === NO_BYTES || !isChosen(found)) return undefined;
    const mayHaveLater = next?.key.startsWith(queue.keys.deadPrefix(found.id)) ?? true;
    if (mayHaveLater && !(await isLastChosen(found))) return undefined;
    return retryCommand(queue, found, repeatFailedSteps, call);
  });
}
