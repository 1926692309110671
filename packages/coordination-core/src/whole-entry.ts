import type { CallOptions, KeyValueEntry, KeyValueStore } from "@aspenjs/api";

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
