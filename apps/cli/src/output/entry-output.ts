/** Formats entries, leases, and the consistency and revision of a read, for the commands that print them. */
import type { KeyExpiry, KeyValueEntry, LeaseStatus, ReadLabel } from "@aspenjs/kv";
import {
  entryValueFields,
  formatDuration,
  printable,
  printableEntryValue,
  type CheckedEntry,
} from "@aspenjs/operator/internal";
import { assert } from "@aspenjs/runtime/internal";
import { remainingMsOf } from "@aspenjs/store-kit/internal";
import type { JsonValue, TableView } from "./report.ts";
import { itemTable, right } from "./table.ts";

type JsonObject = { readonly [name: string]: JsonValue };

export interface EntryOptions {
  readonly keysOnly?: boolean;
  /** The label of the read that has returned the entries. With it, the output has the time that a key has left. */
  readonly label?: ReadLabel;
}

export interface EntryTableOptions extends EntryOptions {
  /** Default: those that the entries need. */
  readonly lifetimeColumns?: ReadonlySet<LifetimeColumn>;
}

export type LifetimeColumn = "LEASE" | "TTL";

export function entryJson(entry: CheckedEntry, { keysOnly = false, label }: EntryOptions = {}): JsonValue {
  const { key, createRevision, modRevision, version, leaseId, expiry } = entry;
  return {
    key,
    ...(keysOnly ? {} : entryValueFields(entry)),
    createRevision,
    modRevision,
    version,
    ...(leaseId === undefined ? {} : { leaseId: String(leaseId) }),
    ...(expiry && { expiry: { ...expiry, ...(label && { remainingMs: remainingMsOf(expiry, label) }) } }),
  };
}

/** Converts a lease for JSON output. The remaining time is rounded down, so the lease has at least that much left. */
export function leaseJson({ leaseId, ttlMs, remainingMs }: LeaseStatus): JsonObject {
  return { leaseId: String(leaseId), ttlMs, remainingMs: Math.floor(remainingMs) };
}

export function labelJson({ consistency, appliedIndex, revision }: ReadLabel): JsonObject {
  return { consistency, appliedIndex, revision };
}

export function lifetimeColumnsOf(entries: readonly CheckedEntry[]): Set<LifetimeColumn> {
  return new Set(entries.flatMap(({ leaseId, expiry }) => (expiry ? "TTL" : leaseId === undefined ? [] : "LEASE")));
}

function ttlText(expiry: KeyExpiry, label: ReadLabel | undefined): string {
  const whole = formatDuration(expiry.ttlMs);
  return label === undefined ? whole : `${formatDuration(remainingMsOf(expiry, label))} of ${whole}`;
}

export function entryTable(
  entries: readonly CheckedEntry[],
  view: TableView,
  { keysOnly = false, label, lifetimeColumns = lifetimeColumnsOf(entries) }: EntryTableOptions = {},
): string {
  return itemTable(entries, view, {
    KEY: ({ key }) => printable(key),
    VERSION: right(({ version }) => version),
    MODIFIED: right(({ modRevision }) => modRevision),
    ...(lifetimeColumns.has("LEASE") ? { LEASE: right(({ leaseId }) => leaseId ?? "-") } : {}),
    ...(lifetimeColumns.has("TTL") ? { TTL: right(({ expiry }) => (expiry ? ttlText(expiry, label) : "-")) } : {}),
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
