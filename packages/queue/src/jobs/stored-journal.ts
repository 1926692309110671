/** Reads parts of a job's journal from the store, for callers that do not run the job. */
import type { KeyValueEntry } from "@aspenjs/kv";
import { type Note, NOTES, type Wait, WAITS } from "@aspenjs/steps/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import { entriesUnder, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import { dataPrefix } from "./job-steps.ts";
import type { Subject } from "../queue-counts.ts";
import { JSON_CODEC } from "../queue-parts.ts";

export interface StoredWait {
  readonly name: string;
  readonly wait: Wait;
  readonly entry: KeyValueEntry;
}

/** Reads the sleeps and the backoffs of steps that a job has begun and not finished, the earliest deadline first. */
export async function readWaits(
  { context, keys }: Subject,
  origin: string,
  options?: WaitOptions,
): Promise<StoredWait[]> {
  const prefix = dataPrefix(keys, origin) + WAITS;
  const entries = await entriesUnder(context.store, prefix, options);
  return entries
    .map((entry) => ({
      name: unescapeName(entry.key.slice(prefix.length)),
      wait: JSON_CODEC.decode(entry.value) as Wait,
      entry,
    }))
    .sort((left, right) => left.wait.dueMs - right.wait.dueMs);
}

/** Returns the keys of a job's failed steps, and of the results of other jobs that it has awaited in vain. */
export async function readFailureKeys(
  { context, keys }: Subject,
  origin: string,
  options: WaitOptions,
): Promise<string[]> {
  const entries = await entriesUnder(context.store, dataPrefix(keys, origin) + NOTES, options);
  return entries.filter(({ value }) => (JSON_CODEC.decode(value) as Note).error !== undefined).map(({ key }) => key);
}
