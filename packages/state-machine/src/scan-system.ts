import type { ScanPage } from "@aspenjs/kv";
import type { KeyBounds, KeyValueTable } from "@aspenjs/kv-rules";
import { collectScanPage } from "@aspenjs/kv-rules/internal";

/** Scans a page of keys. Unlike `scanTable`, it includes system keys. */
export function scanSystem(table: Pick<KeyValueTable, "entriesIn">, bounds: KeyBounds, limit: number): ScanPage {
  return collectScanPage(table.entriesIn(bounds, { reverse: false, keysOnly: false }, limit + 1), { limit });
}
