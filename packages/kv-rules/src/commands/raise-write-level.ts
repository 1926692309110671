import type { KeyValueEntry } from "@aspenjs/kv";
import { WRITE_LEVEL_KEY, WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { systemEntry } from "../keys/system-entry.ts";
import { moveOwnLeases } from "../migrations/own-leases.ts";
import type { ChangeContext } from "./key-changes.ts";

/**
 * Raises the cluster's write level, which enables commands of newer releases. It never lowers it, and takes no
 * revision.
 */
export function raiseWriteLevel(level: number, { table, leases }: Pick<ChangeContext, "table" | "leases">): void {
  if (level <= writeLevelIn(table)) return;
  table.put(writeLevelEntry(level));
  if (level >= WRITE_LEVELS.deadlines) moveOwnLeases(table, leases);
}

export function writeLevelEntry(level: number): KeyValueEntry {
  return systemEntry(WRITE_LEVEL_KEY, Uint8Array.of(level));
}
