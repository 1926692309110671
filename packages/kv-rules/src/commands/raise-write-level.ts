import type { KeyValueEntry } from "@aspenjs/kv";
import { WRITE_LEVEL_KEY, writeLevelIn } from "@aspenjs/kv/internal";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import { systemEntry } from "../leases/expiry-block.ts";

/**
 * Raises the cluster's write level, which enables commands of newer releases. It never lowers it, and takes no
 * revision.
 */
export function raiseWriteLevel(level: number, table: KeyValueTable): void {
  if (level > writeLevelIn(table)) table.put(writeLevelEntry(level));
}

export function writeLevelEntry(level: number): KeyValueEntry {
  return systemEntry(WRITE_LEVEL_KEY, Uint8Array.of(level));
}
