import { limits, type KeyValueEntry, type ScanPage, type ScanQuery } from "@aspenjs/kv";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { scanBounds } from "./key-bounds.ts";
import type { KeyValueTable } from "./key-value-table.ts";

/** Answers a scan from a table: one page, within the limits of entries and bytes. */
export function scanTable(table: Pick<KeyValueTable, "count" | "entriesIn">, query: ScanQuery): ScanPage {
  const bounds = scanBounds(query);
  if (bounds === undefined) return { entries: [], count: 0, isTruncated: false };
  if (query.limit === 0) return { entries: [], count: table.count(bounds), isTruncated: false };
  return collectScanPage(table.entriesIn(bounds, query, query.limit + 1), query);
}

/**
 * Takes entries until the page is full by count or by bytes. Reads one entry beyond the page, to say whether more
 * follow, and no other: the source may be lazy, and may end after `limit + 1` entries.
 */
export function collectScanPage(source: Iterable<KeyValueEntry>, query: Pick<ScanQuery, "limit">): ScanPage {
  const entries: KeyValueEntry[] = [];
  let bytes = 0;
  for (const entry of source) {
    bytes += utf8ByteLength(entry.key) + entry.value.byteLength;
    if (entries.length === query.limit || bytes > limits.scanPageBytesMax) {
      return { entries, count: entries.length, isTruncated: true };
    }
    entries.push(entry);
  }
  return { entries, count: entries.length, isTruncated: false };
}
