/** Formats entries, leases, and the consistency and revision of a read, for the commands that print them. */
import type { KeyValueEntry, LeaseStatus, ReadLabel } from "@aspenjs/kv";
import { entryValueFields, printable, printableEntryValue, type CheckedEntry } from "@aspenjs/operator/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { JsonValue, TableView } from "./report.ts";
import { itemTable, right } from "./table.ts";

type JsonObject = { readonly [name: string]: JsonValue };

export interface EntryOptions {
  readonly keysOnly?: boolean;
}

export interface EntryTableOptions extends EntryOptions {
  /** Whether the table has a column for leases. By default it has one if any entry is bound to a lease. */
  readonly showsLeases?: boolean;
}

export function entryJson(entry: CheckedEntry, { keysOnly = false }: EntryOptions = {}): JsonValue {
  const { key, createRevision, modRevision, version, leaseId } = entry;
  return {
    key,
    ...(keysOnly ? {} : entryValueFields(entry)),
    createRevision,
    modRevision,
    version,
    ...(leaseId === undefined ? {} : { leaseId: String(leaseId) }),
  };
}

/** Converts a lease for JSON output. The remaining time is rounded down, so the lease has at least that much left. */
export function leaseJson({ leaseId, ttlMs, remainingMs }: LeaseStatus): JsonObject {
  return { leaseId: String(leaseId), ttlMs, remainingMs: Math.floor(remainingMs) };
}

export function labelJson({ consistency, appliedIndex, revision }: ReadLabel): JsonObject {
  return { consistency, appliedIndex, revision };
}

export function isBoundToLease({ leaseId }: CheckedEntry): boolean {
  return leaseId !== undefined;
}

export function entryTable(
  entries: readonly CheckedEntry[],
  view: TableView,
  { keysOnly = false, showsLeases = entries.some(isBoundToLease) }: EntryTableOptions = {},
): string {
  return itemTable(entries, view, {
    KEY: ({ key }) => printable(key),
    VERSION: right(({ version }) => version),
    MODIFIED: right(({ modRevision }) => modRevision),
    ...(showsLeases ? { LEASE: right(({ leaseId }) => leaseId ?? "-") } : {}),
    ...(keysOnly ? {} : { VALUE: (entry) => printableEntryValue(entry, view.widthMax) }),
  });
}

/**
 * The `raw` format: key, tab, value byte for byte, line feed; or the key and a line feed.
 */
export function entryLines(
  entries: readonly CheckedEntry[],
  { keysOnly = false }: EntryOptions = {},
): string | Uint8Array {
  if (keysOnly) return entries.map(({ key }) => `${key}\n`).join("");
  return Buffer.concat(entries.flatMap((entry) => [Buffer.from(`${entry.key}\t`), rawValue(entry), Buffer.from("\n")]));
}

/** Returns an entry's value for a line of the `raw` format. The entry must come from the store of `storeForLines`. */
export function rawValue(entry: CheckedEntry): Uint8Array {
  const { value, blob } = entry as KeyValueEntry;
  assert(blob === undefined || value.byteLength === blob.byteLength, "a large value is read before it is printed");
  return value;
}
