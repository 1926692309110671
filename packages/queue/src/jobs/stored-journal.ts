/** Reads and changes parts of a job's journal from the store, for callers that do not run the job. */
import type { KeyValueEntry, TransactionOperation } from "@aspenjs/kv";
import { type JournalChange, type Note, NOTES, repetitionOf, type Wait, WAITS } from "@aspenjs/steps/internal";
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

type Write = Extract<TransactionOperation, { readonly kind: "set" | "delete" }>;

/** Returns the operations that apply the changes to the journal below this prefix. */
export function journalSteps(prefix: string, changes: readonly JournalChange[]): Write[] {
  return changes.map(([path, record]) =>
    record === undefined
      ? { kind: "delete", key: prefix + path }
      : { kind: "set", key: prefix + path, value: JSON_CODEC.encode(record) },
  );
}

/** Returns the operations that make a job repeat its failed steps, and await the failed results of other jobs again. */
export async function planRepetitions(
  { context, keys }: Subject,
  origin: string,
  options: WaitOptions,
): Promise<Write[]> {
  const prefix = dataPrefix(keys, origin);
  const entries = await entriesUnder(context.store, prefix + NOTES, options);
  const notes = entries.map(({ value }) => JSON_CODEC.decode(value) as Note);
  return journalSteps(prefix, notes.filter(({ error }) => error !== undefined).map(repetitionOf));
}
