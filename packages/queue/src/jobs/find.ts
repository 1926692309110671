/**
 * Finds and reads single jobs, and never writes. No index says where a job is. But its id leads to its stamp, the
 * unique end of its key, and the few places in which a key with that stamp can be are tried one after the other.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import { blobReaderOf, STAMP_LENGTH, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { scanAll, text, type WaitOptions } from "@aspenjs/store-kit";
import { type Context, escapeName, unescapeName, wholeEntry } from "@aspenjs/store-kit/internal/primitives";
import { errorOf } from "../migrations/job-headers.ts";
import type { JobInfo, JobState } from "../job-info.ts";
import { reasonOf } from "../problems.ts";
import { firstEntries, type Subject } from "../queue-counts.ts";
import {
  GENERATED_ID,
  generatedId,
  laneOf,
  nearStamp,
  NO_BYTES,
  prefixRange,
  type QueueKeys,
  stampIn,
  UNSORTED_LANE,
} from "../queue-keys.ts";
import type { QueueParts } from "../queue-parts.ts";
import { isLost, jobOf, waitEndOf } from "../read-job.ts";
import type { JobHeader, StoredJob } from "../stored-job.ts";
import { sharedIdOf } from "./derived-ids.ts";
import { successorsPrefix } from "./job-steps.ts";
import { readSuspension } from "./suspensions.ts";

/**
 * How many passes a search makes over the places where a job can be. A pass misses a job only if the job is moved back
 * to the wait queue meanwhile, because its worker has closed or crashed.
 */
const PASSES_MAX = 5;

export interface Found extends StoredJob {
  /** The id in the job's keys. Use `shownId` for the application. */
  readonly id: string;
  readonly entry: KeyValueEntry;
  /** Is set if the job is suspended in its worker's memory. The header then comes from this record. */
  readonly suspensionRecord?: KeyValueEntry;
}

/** Returns the id by which the application knows the job (QI5). */
export function shownId({ id, header }: Pick<Found, "id" | "header">): string {
  return header.publicId ?? id;
}

export async function readJob(
  { context: { store } }: { readonly context: Pick<Context, "store"> },
  entry: KeyValueEntry,
  options: WaitOptions | undefined,
): Promise<StoredJob> {
  const readBlob = blobReaderOf(store);
  const [whole] =
    readBlob === undefined
      ? [await wholeEntry(store, entry, options)]
      : await withWholeValues([entry], readBlob, options);
  if (whole === undefined) throw new AspenError("not_found", "the job was removed while it was read");
  const job = jobOf(whole.value);
  if (job.header.isLost === true) throw new AspenError("not_found", job.header.error ?? "");
  return job;
}

/**
 * Reads the job in an entry, with its id. If the content of a large job is gone, the payload is `NO_BYTES`, and the
 * header's `error` says why.
 */
export async function foundAt(queue: Subject, entry: KeyValueEntry, options?: WaitOptions): Promise<Found> {
  const { key } = entry;
  const { dead, jobs } = queue.keys;
  const job = await readJob(queue, entry, options).catch(async (error: unknown): Promise<StoredJob> => {
    if (!isLost(error)) throw error;
    const known = key.startsWith(jobs) ? await lostHeader(queue, key, options) : successorHeader(queue.keys, key);
    return { header: { ...known, at: 0, error: String(error) }, payload: NO_BYTES };
  });
  const id = key.startsWith(dead) ? idIn(dead, key) : (job.header.id ?? generatedId(key));
  return { ...job, id, entry };
}

/** Returns what the key of a successor says of its header, and nothing for any other key. */
function successorHeader(keys: QueueKeys, key: string): Partial<JobHeader> {
  const prefix = successorsPrefix(keys);
  return key.startsWith(prefix) ? { id: unescapeName(key.slice(prefix.length, key.indexOf("/", prefix.length))) } : {};
}

/** Returns the id from a key of the form `PREFIX/ID/STAMP`. */
export function idIn(prefix: string, key: string): string {
  return unescapeName(key.slice(prefix.length, -STAMP_LENGTH - 1));
}

/**
 * Recovers the id and the group of a large job whose content, and with it the header, is lost. It scans `job-ids/` for
 * the key whose stamp follows the job's, which every job with an id has (QK2).
 */
export async function lostHeader(
  { context, keys }: Subject,
  jobKey: string,
  options?: WaitOptions,
): Promise<Partial<JobHeader>> {
  const ending = `/${nearStamp(jobKey, 1)}`;
  for await (const { key, value } of scanAll(context.store, { range: prefixRange(keys.ids) }, options)) {
    if (key.endsWith(ending)) return { ...jobOf(value).header, id: idIn(keys.ids, key) };
  }
  return {};
}

/** Returns the last entry whose key starts with the prefix. Unlike `get`, it does not download a large value. */
export async function lastUnder(
  { context }: Subject,
  prefix: string,
  options?: WaitOptions,
): Promise<KeyValueEntry | undefined> {
  return (await context.store.scan({ range: prefixRange(prefix), limit: 1, reverse: true }, options)).entries[0];
}

export function workerOf({ active }: QueueKeys, key: string): string | undefined {
  return key.startsWith(active) ? key.slice(active.length, key.indexOf("/", active.length)) : undefined;
}

interface Search {
  readonly entry?: KeyValueEntry;
  /**
   * Is set if the key that reserves the id exists, but the job was neither at one of the `tried` keys nor with one of
   * these `workers`.
   */
  readonly missing?: {
    readonly idEntry: KeyValueEntry;
    readonly tried: readonly string[];
    readonly workers: readonly string[];
  };
}

/** Searches for a job that has not ended, by its stored id or else by its public id (QI5). */
export async function searchJob(queue: Subject, id: string, options?: WaitOptions): Promise<Search> {
  const search = await searchStoredId(queue, id, options);
  const sharedId = sharedIdOf(id);
  if (sharedId === undefined || search.entry !== undefined) return search;
  const { entry } = await searchStoredId(queue, sharedId, options);
  return entry !== undefined && shownId(await foundAt(queue, entry, options)) === id ? { entry } : search;
}

/** Tries the keys in the order in which a job moves through them: blocked by its group, waiting, and active. */
async function searchStoredId(queue: Subject, id: string, options?: WaitOptions): Promise<Search> {
  const { context, keys } = queue;
  let missing: Search["missing"];
  let lastRevision = -1;
  for (let pass = 0; ; pass += 1) {
    const {
      entries: [idEntry],
      revision,
    } = await context.store.scan({ range: prefixRange(keys.idPrefix(id)), limit: 1 }, options);
    if (idEntry === undefined && (missing !== undefined || !GENERATED_ID.test(id))) return {};
    if (
      idEntry === undefined &&
      pass > 0 &&
      (await lastUnder(queue, keys.endedId(id), options))?.key === keys.endedId(id)
    ) {
      return {};
    }
    // If a retry has given the job a new key, the count of passes starts again.
    if (idEntry?.key !== missing?.idEntry.key) pass = 0;
    if (revision === lastRevision || pass === PASSES_MAX) return missing === undefined ? {} : { missing };
    lastRevision = revision;
    const { priority, group }: Partial<JobHeader> =
      idEntry === undefined ? {} : (await readJob(queue, idEntry, options)).header;
    const stamp = idEntry && nearStamp(idEntry.key, -1);
    // A job enters the queue in the lane for unsorted jobs if its group has released it, or if it was queued with
    // `replace: "next"`. In the second case the key of its id was moved too, which has raised that key's version.
    const mayBeUnsorted = group !== undefined || (idEntry?.version ?? 0) > 1;
    const lanes = mayBeUnsorted ? [UNSORTED_LANE, laneOf(priority)] : [laneOf(priority)];
    const places = stamp === undefined ? [id.replace("-", "/")] : lanes.map((lane) => lane + stamp);
    const idle = [
      ...(group === undefined ? [] : [keys.group(group).blocked + stamp]),
      ...places.map((place) => keys.waiting + place),
    ];
    for (const key of idle) {
      const entry = await lastUnder(queue, key, options);
      if (entry !== undefined) return { entry };
    }
    const workers = (await firstEntries(context.store, keys.active, options)).map(
      ({ name }) => `${keys.active}${name}/`,
    );
    const active = workers.flatMap((worker) => places.map((place) => worker + place));
    const entry = (await Promise.all(active.map((key) => lastUnder(queue, key, options)))).find(Boolean);
    if (entry !== undefined) return { entry };
    missing = idEntry && { idEntry, tried: [...idle, ...active], workers };
  }
}

export async function findLive(queue: Subject, id: string, options?: WaitOptions): Promise<Found | undefined> {
  const { entry } = await searchJob(queue, id, options);
  const found = entry && (await readSuspension(queue, await foundAt(queue, entry, options), options));
  if (found === undefined || found.suspensionRecord !== undefined || !found.entry.key.startsWith(queue.keys.active)) {
    return found;
  }
  // The job's key and its record under `rests/` were read separately. If a worker has put the job back into the queue
  // in between, the missing record would make it look active. Its old key is gone in that case, so the search is
  // repeated.
  return (await lastUnder(queue, found.entry.key, options)) === undefined ? findLive(queue, id, options) : found;
}

/**
 * Whether the job exists after all. `dead.retry` may have put it back in the queue between the search among the live
 * jobs and the search among the ended ones.
 */
export async function isBack(queue: Subject, id: string, options?: WaitOptions): Promise<boolean> {
  if ((await lastUnder(queue, queue.keys.idPrefix(id), options)) === undefined) {
    return sharedIdOf(id) !== undefined && (await searchJob(queue, id, options)).entry !== undefined;
  }
  return (await searchJob(queue, id, options)).missing === undefined;
}

/** Returns the key prefix of the dead jobs that an id may refer to. For a public id, they are all jobs of its schedule (QI5). */
export async function deadPrefixOf(queue: Subject, id: string, options?: WaitOptions): Promise<string> {
  const sharedId = sharedIdOf(id);
  const prefix = queue.keys.deadPrefix(id);
  if (sharedId === undefined || (await lastUnder(queue, prefix, options)) !== undefined) return prefix;
  return queue.keys.deadPrefix(sharedId);
}

/** Whether the id refers to this job. Both the stored id and the public id do. */
export function hasId(found: Found, id: string): boolean {
  return found.id === id || found.header.publicId === id;
}

type Ended = Found & { readonly state: JobState };

/** The last job with this id that has ended and is kept. */
export async function findEnded(queue: Subject, id: string, options?: WaitOptions): Promise<Ended | undefined> {
  const sharedId = sharedIdOf(id);
  const ended = await lastEnded(queue, id, options);
  if (sharedId === undefined || ended !== undefined) return ended;
  const last = await lastEnded(queue, sharedId, options);
  if (last?.header.publicId === id) return last;
  // No key leads to an earlier job of the schedule, so the ended jobs are searched, the newest first.
  const { context, keys } = queue;
  const ending = `/${escapeName("the id of a job", sharedId)}`;
  for (const state of ["dead", "completed", "cancelled"] as const) {
    const range = prefixRange(state === "dead" ? keys.deadPrefix(sharedId) : `${keys.prefix}${state}/`);
    for await (const { key } of scanAll(context.store, { range, reverse: true, keysOnly: true }, options)) {
      if (state !== "dead" && !key.endsWith(ending)) continue;
      const { entry } = await context.store.get({ key }, options);
      const job = entry && jobOf(entry.value);
      if (entry !== undefined && job?.header.publicId === id) return { ...job, id: sharedId, entry, state };
    }
  }
  return undefined;
}

async function lastEnded(queue: Subject, id: string, options?: WaitOptions): Promise<Ended | undefined> {
  const { context, keys } = queue;
  const [dead, { entry: pointer }] = await Promise.all([
    lastUnder(queue, keys.deadPrefix(id), options),
    context.store.get({ key: keys.endedId(id) }, options),
  ]);
  const folder = pointer && text().decode(pointer.value);
  const key = `${keys.prefix}${folder}${escapeName("the id of a job", id)}`;
  const kept = folder === undefined ? undefined : (await context.store.get({ key }, options)).entry;
  // The creation revisions tell which job has ended last, because a kept job is rewritten when its age limit changes.
  if (dead !== undefined && dead.createRevision > (kept?.createRevision ?? pointer?.modRevision ?? 0)) {
    return { ...(await foundAt(queue, dead, options)), state: "dead" };
  }
  return (
    kept && {
      ...jobOf(kept.value),
      id,
      entry: kept,
      state: folder?.startsWith("completed") ? "completed" : "cancelled",
    }
  );
}

/** Whether a handler may have been called for the job. It may then have stored steps, or have had effects. */
export function hasStarted(keys: QueueKeys, { entry: { key, version }, header }: Found): boolean {
  // A version above 1 shows that the key was moved, which usually means that a worker has claimed the job. That does
  // not count for a job in the unsorted lane, which a worker claims only to file it under its priority.
  const wasClaimed = version > 1 && !key.startsWith(keys.blocked) && !key.endsWith(UNSORTED_LANE + stampIn(key));
  return wasClaimed || header.startedAt !== undefined || header.origin !== undefined || (header.used ?? 0) > 0;
}

/** Returns the state of a job that has not ended. Whether it is delayed is estimated from wall clocks. */
export function stateOf(
  { context, keys }: Subject,
  { entry: { key, version }, header: { at, delayMs = 0 }, suspensionRecord }: Found,
): "active" | "waiting" | "delayed" {
  if (key.startsWith(keys.active)) return suspensionRecord === undefined ? "active" : "delayed";
  return delayMs > 0 && version === 1 && at + delayMs > context.clock.wallMs() && key.startsWith(keys.waiting)
    ? "delayed"
    : "waiting";
}

/**
 * Returns the number of attempts that a job has used or is using. All crashes since the job was last written count as
 * one attempt, because a worker rewrites a job that comes from a crash before it runs it.
 */
export function attemptsOf(
  keys: QueueKeys,
  { entry: { key, version }, header: { used = 0, attempts = Infinity }, suspensionRecord }: Found,
): number {
  if (suspensionRecord !== undefined) return used;
  // For kept, blocked and unsorted jobs, a higher version of the key does not mean a crash. For example, a kept job is
  // rewritten when its age limit changes.
  const isKept = !key.startsWith(keys.jobs) && !key.startsWith(keys.dead);
  if (isKept || key.startsWith(keys.blocked) || key.includes(UNSORTED_LANE + stampIn(key))) return used;
  // An active job with a high version counts once too. Either its slow worker has taken it back, which is no crash, or
  // it comes from a crash and its next attempt has not begun.
  return Math.min(attempts, used + Number(version > 2 || key.startsWith(keys.active)));
}

export function infoOf<Job, Result>(
  queue: QueueParts<Job>,
  id: string,
  state: JobState,
  { header, payload }: StoredJob,
): JobInfo<Job, Result> {
  const { at, addedAt = at, priority = 0, group, used = 0, progress } = header;
  const isInWaitQueue = state === "waiting" || state === "delayed";
  let job: Job | undefined;
  let error = errorOf(header);
  try {
    if (payload !== NO_BYTES) job = queue.decode(payload, id);
  } catch (cause) {
    error ??= reasonOf(cause);
  }
  return {
    id: shownId({ id, header }),
    state,
    job,
    priority,
    group,
    attempts: used,
    addedAtMs: addedAt,
    dueAtMs: isInWaitQueue ? waitEndOf(header) : undefined,
    startedAtMs: header.startedAt,
    endedAtMs: isInWaitQueue || state === "active" ? undefined : at,
    progress,
    error,
    result: header.result as Result | undefined,
    worker: undefined,
  };
}
