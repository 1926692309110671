/**
 * Reads suspension records. A job that is suspended in its worker's memory, as during a sleep of 10 s, keeps its key
 * among the active jobs. Its suspension record under `rests/` makes every call treat the job as delayed (QW7). Nothing
 * here writes.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import type { WaitOptions } from "@aspenjs/store-kit";
import { entriesUnder, jsonOrNothing, type Context } from "@aspenjs/store-kit/internal/primitives";
import type { QueueKeys } from "../queue-keys.ts";
import type { JobHeader } from "../stored-job.ts";

/** The value of a record, as JSON. It is stored, so a field never changes its meaning. */
export interface StoredSuspension {
  /** The job's metadata as a delayed job. Listings show it, and another worker queues the job with it after a crash. */
  readonly header: JobHeader;
  /** The cluster's time at which the job is due after a crash. It is missing if the handler may be doing other work. */
  readonly dueMs?: number | undefined;
}

interface Subject {
  readonly context: Pick<Context, "store">;
  readonly keys: QueueKeys;
}

interface Job {
  readonly entry: KeyValueEntry;
  readonly header: JobHeader;
  readonly suspensionRecord?: KeyValueEntry;
}

export function suspensionsPrefix({ prefix }: QueueKeys): string {
  return `${prefix}rests/`;
}

/** Returns the key of the record of an active job, or the prefix of the records for a prefix of such jobs. */
export function suspensionKeyOf(keys: QueueKeys, jobKey: string): string {
  return suspensionsPrefix(keys) + jobKey.slice(keys.active.length);
}

export function jobKeyOf(keys: QueueKeys, suspensionKey: string): string {
  return keys.active + suspensionKey.slice(suspensionsPrefix(keys).length);
}

export function suspensionOf({ value }: KeyValueEntry): Partial<StoredSuspension> {
  return { ...(jsonOrNothing(value) as object) };
}

/**
 * Returns the job with the header from its record, if it has one. The job's own `id` field is kept, because callers
 * learn from it whether the job has a key under `job-ids/`.
 */
export function withSuspension<Found extends Job>(found: Found, suspensionRecord: KeyValueEntry | undefined): Found {
  if (suspensionRecord === undefined) return found;
  return {
    ...found,
    suspensionRecord,
    header: { ...(suspensionOf(suspensionRecord).header ?? found.header), id: found.header.id },
  };
}

export async function readSuspension<Found extends Job>(
  { context, keys }: Subject,
  found: Found,
  options?: WaitOptions,
): Promise<Found> {
  if (!found.entry.key.startsWith(keys.active)) return found;
  return withSuspension(
    found,
    (await context.store.get({ key: suspensionKeyOf(keys, found.entry.key) }, options)).entry,
  );
}

/** Returns the records of the active jobs under a prefix, by the keys of those jobs. */
export async function readSuspensions(
  { context, keys }: Subject,
  prefix: string,
  options?: WaitOptions,
): Promise<Map<string, KeyValueEntry>> {
  const entries = await entriesUnder(context.store, suspensionKeyOf(keys, prefix), options);
  return new Map(entries.map((entry) => [jobKeyOf(keys, entry.key), entry]));
}
