import type { CallOptions, KeyValueEntry, KeyValueStore } from "@aspenjs/api";

/**
 * Scans and watches only name a large value, and `get` is the one way of the store's contract to read it.
 * @returns the entry itself if it has its value, or else the key as it is now
 */
export async function wholeEntry(
  store: KeyValueStore,
  entry: KeyValueEntry,
  options: CallOptions | undefined,
): Promise<KeyValueEntry | undefined> {
  return entry.blob === undefined ? entry : (await store.get({ key: entry.key }, options)).entry;
}
