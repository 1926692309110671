import type { Row, RowReader } from "@aspenjs/codec";
import { limits, type KeyExpiry, type KeyValueEntry } from "@aspenjs/kv";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { leaseIdCell, leaseTtlCell, readLeaseId, readLeaseTtl } from "./lease.ts";
import { integerCell, readValue, valueCell } from "./scalars.ts";

/**
 * Returns the expiry that an entry's row has, in two further cells. Below write level 7, a key's own time to live has a
 * lease too, and the row has only that.
 */
export function encodedExpiryOf({ leaseId, expiry }: KeyValueEntry): KeyExpiry | undefined {
  return leaseId === undefined ? expiry : undefined;
}

export function keyValueEntryRow(entry: KeyValueEntry): Row {
  const expiry = encodedExpiryOf(entry);
  assert(utf8ByteLength(entry.key) <= limits.keyBytesMax, "a key fits its bound");
  const row = [
    entry.key,
    valueCell(entry.value),
    integerCell("the revision of a creation", entry.createRevision, 1),
    integerCell("the revision of an entry", entry.modRevision, 1),
    integerCell("the version of an entry", entry.version, 1),
    entry.leaseId === undefined ? null : leaseIdCell(entry.leaseId),
  ];
  return expiry === undefined
    ? row
    : [...row, leaseTtlCell(expiry.ttlMs), integerCell("a deadline", expiry.deadlineMs, 1)];
}

/** Reads the row to its end. @throws DecodeError */
export function readKeyValueEntry(row: RowReader): KeyValueEntry {
  const unbound = {
    key: row.text("key", limits.keyBytesMax),
    value: readValue(row),
    createRevision: row.integer("createRevision", 1),
    modRevision: row.integer("modRevision", 1),
    version: row.integer("version", 1),
  };
  const leaseId = row.optional((cells) => readLeaseId(cells));
  const hasExpiry = leaseId === undefined && row.remaining > 0;
  const expiry = hasExpiry ? { ttlMs: readLeaseTtl(row), deadlineMs: row.integer("deadlineMs", 1) } : undefined;
  row.end();
  if (expiry !== undefined) return { ...unbound, expiry };
  return leaseId === undefined ? unbound : { ...unbound, leaseId };
}

export function optionalEntryCell(entry: KeyValueEntry | undefined): Row | null {
  return entry === undefined ? null : keyValueEntryRow(entry);
}

/** @throws DecodeError */
export function readOptionalEntry(row: RowReader): KeyValueEntry | undefined {
  return row.optional((cells) => readKeyValueEntry(cells.row("entry")));
}

/** @throws DecodeError */
export function readEntries(row: RowReader, name: string, countMax: number): KeyValueEntry[] {
  return row.list(name, countMax, (items) => readKeyValueEntry(items.row("entry")));
}

/** Returns a message if the entries of one response together exceed the given count or size (PR1), else `undefined`. */
export function entriesProblem(
  entries: readonly KeyValueEntry[],
  entriesMax: number,
  bytesMax: number,
): string | undefined {
  if (entries.length > entriesMax) return `${entries.length} entries exceed ${entriesMax}`;
  const bytes = entries.reduce((sum, { key, value }) => sum + utf8ByteLength(key) + value.byteLength, 0);
  return bytes > bytesMax ? `entries of ${bytes} bytes exceed ${bytesMax}` : undefined;
}
