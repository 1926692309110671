import type { CallOptions, KeyValueEntry, KeyValueStore } from "@aspenjs/kv";
import { blobReaderOf, withWholeValues } from "@aspenjs/kv/internal";
import { scanAll } from "../views/scan-pages.ts";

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

/**
 * Reads the full value of an entry from a scan or a watch, which carry only a reference to a large value. It uses
 * `get`, because every store has that.
 * @returns the entry itself if it has its value, or else the key's current entry
 */
export async function wholeEntry(
  store: KeyValueStore,
  entry: KeyValueEntry,
  options: CallOptions | undefined,
): Promise<KeyValueEntry | undefined> {
  return entry.blob === undefined ? entry : (await store.get({ key: entry.key }, options)).entry;
}
