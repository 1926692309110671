import type { CallOptions, KeyValueEntry, KeyValueStore } from "@aspenjs/api";
import { blobReaderOf, withWholeValues } from "@aspenjs/api/internal";
import { scanAll } from "@aspenjs/api/views";

/**
 * Returns the entries with their full values. A scan returns only a reference to a value that is stored as a blob, and
 * a node may be configured to store even small values that way.
 */
export function whole<Entry extends KeyValueEntry | undefined>(
  store: KeyValueStore,
  entries: readonly Entry[],
  options?: CallOptions,
): Promise<readonly Entry[]> {
  return withWholeValues(entries, blobReaderOf(store), options);
}

export async function entriesUnder(
  store: KeyValueStore,
  prefix: string,
  options?: CallOptions,
): Promise<readonly KeyValueEntry[]> {
  const entries: KeyValueEntry[] = [];
  for await (const entry of scanAll(store, { range: { kind: "prefix", prefix } }, options)) entries.push(entry);
  return whole(store, entries, options);
}
