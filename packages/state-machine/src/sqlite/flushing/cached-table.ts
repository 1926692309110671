import type { KeyValueEntry } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import type { EntryTable } from "../database/entry-table.ts";
import type { EntryCache } from "../memtable/entry-cache.ts";
import type { TableBelow, TableOrder } from "../memtable/memtable.ts";

const EMPTY = new Uint8Array();

/** Puts the cache in front of the state file. An entry is verified once, when it is read from the file (MQ9). */
export function cached(file: EntryTable, cache: EntryCache): TableBelow {
  const read: TableBelow["get"] = (key) => {
    // Skip the file if the cache has all its entries. Searching it for a new key takes several times as long as the
    // rest of a `set`.
    const entry = cache.isWhole ? undefined : file.get(key);
    if (entry !== undefined) cache.put(entry);
    return entry;
  };
  return {
    get: (key) => cache.get(key) ?? read(key),
    peek: (key) => cache.peek(key) ?? read(key),
    count: file.count.bind(file),
    entriesIn: file.hasKeyBlocks
      ? (bounds, order, entriesMax) => entriesIn(file, cache, bounds, order, entriesMax)
      : file.entriesIn.bind(file),
    firstDeadlines: file.firstDeadlines.bind(file),
    leaseKeys: file.leaseKeys.bind(file),
  };
}

/**
 * Scans a range. The keys come from the file's verified blocks of keys, and rows are read only if the cache lacks them.
 */
function* entriesIn(
  file: EntryTable,
  cache: EntryCache,
  bounds: KeyBounds,
  { reverse, keysOnly, isReplaced, expiredByMs }: TableOrder,
  entriesMax: number,
): Generator<KeyValueEntry> {
  let left = entriesMax;
  for (const keys of file.keysIn(bounds, reverse, expiredByMs)) {
    if (keys.length > left) keys.length = left;
    let stored: ((position: number) => KeyValueEntry) | undefined;
    for (let position = 0; position < keys.length; position += 1) {
      const key = keys[position] as string;
      // A memtable has a newer entry for this key, so yield a placeholder. The stored entry must not get into the
      // cache, where it would replace the newer one.
      if (isReplaced?.(key) === true) {
        yield { key, value: EMPTY, createRevision: 0, modRevision: 0, version: 0 };
        continue;
      }
      const known = keysOnly ? cache.peek(key) : cache.get(key);
      if (known !== undefined) {
        yield keysOnly ? { ...known, value: EMPTY } : known;
        continue;
      }
      stored ??= file.readEntries(keys, { reverse, keysOnly });
      const entry = stored(position);
      if (!keysOnly) cache.put(entry);
      yield entry;
    }
    left -= keys.length;
    if (left === 0) return;
  }
}
