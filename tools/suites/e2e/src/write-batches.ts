/** Helpers that make concurrent writes, and check that several of them were batched into one log entry. */
import type { AspenClient } from "@aspenjs/client";
import type { KeyValueStore, Revision } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";

const TURN_WRITES = 8;

export interface StorePosition {
  readonly appliedIndex: LogIndex;
  readonly revision: Revision;
}

export function positionOf(store: KeyValueStore): Promise<StorePosition> {
  return store.get({ key: "any" });
}

/**
 * Checks that writes were batched between two positions. An entry with a single command makes at most one revision, so
 * only batches can make more revisions than entries.
 * @throws Error unless there are more revisions than entries
 */
export function assertBatchesBetween(before: StorePosition, after: StorePosition): void {
  const entries = after.appliedIndex - before.appliedIndex;
  const revisions = after.revision - before.revision;
  if (revisions <= entries) throw new Error(`too few batches: ${revisions} revisions took ${entries} log entries`);
}

/**
 * Writes one key several times in the same turn of the event loop, so that the client can batch the writes.
 * @throws Error unless the writes took effect once each, and in their order
 */
export async function writeInOneTurn(store: KeyValueStore, key: string): Promise<void> {
  const results = await Promise.all(
    Array.from({ length: TURN_WRITES }, (_, number) =>
      store.write({ kind: "set", key, value: Uint8Array.of(number), returnPrevious: true }),
    ),
  );
  const replaced = results.map(({ previous }) => previous?.value[0] ?? TURN_WRITES - 1);
  if (replaced.some((value, number) => (value + 1) % TURN_WRITES !== number)) {
    throw new Error(`the writes of one turn to ${key} replaced the values ${replaced.join(", ")}`);
  }
}

/** Returns whether writes from one turn of the event loop get batched into a log entry. Other clients may write too. */
export async function sharesEntries({ store, log }: Pick<AspenClient, "store" | "log">, key: string): Promise<boolean> {
  await using subscription = await log.subscribe({ keyPrefixes: [key] });
  await writeInOneTurn(store, key);
  const indexes: LogIndex[] = [];
  for await (const { records } of subscription) {
    indexes.push(...records.map(({ index }) => index));
    if (indexes.length >= TURN_WRITES) break;
  }
  return new Set(indexes).size < indexes.length;
}
