/**
 * A fast path that writes and reads lists of entries without building an array for each entry. It produces the same
 * bytes as `keyValueEntryRow`.
 */
import { CellWriter, headLength, type CellParser } from "@aspenjs/codec/internal";
import { limits, type KeyValueEntry } from "@aspenjs/kv";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { encodedExpiryOf } from "./key-value-entry.ts";
import { leaseIdCell, leaseTtlCell } from "./lease.ts";
import { integerCell, isInteger, valueCell } from "./scalars.ts";

const ENTRY_CELLS = 6;
const EXPIRING_ENTRY_CELLS = 8;
const NO_BYTES = new Uint8Array();
const listWriter = /* @__PURE__ */ new CellWriter();

export function encodeEntryList(
  entries: readonly KeyValueEntry[],
  before: Uint8Array = NO_BYTES,
  after: Uint8Array = NO_BYTES,
): Uint8Array {
  const keyLengths = entries.map(({ key }) => utf8ByteLength(key));
  let byteLength = before.byteLength + headLength(entries.length) + after.byteLength;
  for (let at = 0; at < entries.length; at += 1) {
    byteLength += entryLength(entries[at] as KeyValueEntry, keyLengths[at] as number);
  }
  const bytes = new Uint8Array(byteLength);
  const writer = listWriter;
  writer.moveTo(bytes, 0);
  writer.copy(before);
  writer.list(entries.length);
  for (let at = 0; at < entries.length; at += 1) {
    writeEntry(writer, entries[at] as KeyValueEntry, keyLengths[at] as number);
  }
  writer.copy(after);
  assert(writer.offset === byteLength, "a row has the computed length");
  return bytes;
}

/** Returns the encoded length of an entry. Asserts the same bounds as `keyValueEntryRow`. */
export function entryLength(entry: KeyValueEntry, keyLength: number): number {
  assert(keyLength <= limits.keyBytesMax, "a key fits its bound");
  const valueLength = valueCell(entry.value).byteLength;
  const expiry = encodedExpiryOf(entry);
  const numbersLength =
    (expiry === undefined
      ? 0
      : headLength(leaseTtlCell(expiry.ttlMs)) + headLength(integerCell("a deadline", expiry.deadlineMs, 1))) +
    headLength(integerCell("the revision of a creation", entry.createRevision, 1)) +
    headLength(integerCell("the revision of an entry", entry.modRevision, 1)) +
    headLength(integerCell("the version of an entry", entry.version, 1)) +
    (entry.leaseId === undefined ? 1 : headLength(leaseIdCell(entry.leaseId)));
  return 1 + headLength(keyLength) + keyLength + headLength(valueLength) + valueLength + numbersLength;
}

export function writeEntry(writer: CellWriter, entry: KeyValueEntry, keyLength: number): void {
  const expiry = encodedExpiryOf(entry);
  writer.list(expiry === undefined ? ENTRY_CELLS : EXPIRING_ENTRY_CELLS);
  writer.text(entry.key, keyLength);
  writer.bytes(entry.value);
  writer.integer(entry.createRevision);
  writer.integer(entry.modRevision);
  writer.integer(entry.version);
  if (entry.leaseId === undefined) writer.nothing();
  else writer.integer(entry.leaseId);
  if (expiry === undefined) return;
  writer.integer(expiry.ttlMs);
  writer.integer(expiry.deadlineMs);
}

/** @returns `undefined` unless the next cell is a list of at most `entriesMax` valid entries @throws DecodeError */
export function readEntryList(cells: CellParser, entriesMax: number): KeyValueEntry[] | undefined {
  const entryCount = cells.listLength();
  if (entryCount === undefined || entryCount > entriesMax) return undefined;
  const entries: KeyValueEntry[] = [];
  while (entries.length < entryCount) {
    const entry = readEntry(cells);
    if (entry === undefined) return undefined;
    entries.push(entry);
  }
  return entries;
}

/** Reads one entry, or returns `undefined` if it is invalid. Checks the same bounds as `readKeyValueEntry`. */
function readEntry(cells: CellParser): KeyValueEntry | undefined {
  const hasExpiry = !cells.skipsListHead(ENTRY_CELLS);
  if (hasExpiry && !cells.skipsListHead(EXPIRING_ENTRY_CELLS)) return undefined;
  const key = cells.cell();
  const value = cells.cell();
  const createRevision = cells.cell();
  const modRevision = cells.cell();
  const version = cells.cell();
  const leaseId = cells.cell();
  // A UTF-16 unit has at most three bytes, so most keys need not be measured.
  const isKey =
    typeof key === "string" && (key.length * 3 <= limits.keyBytesMax || utf8ByteLength(key) <= limits.keyBytesMax);
  if (!isKey || !(value instanceof Uint8Array) || value.byteLength > limits.valueBytesMax) return undefined;
  if (!isInteger(createRevision, 1) || !isInteger(modRevision, 1) || !isInteger(version, 1)) return undefined;
  if (hasExpiry) {
    const ttlMs = cells.cell();
    const deadlineMs = cells.cell();
    const isValid =
      leaseId === null && isInteger(ttlMs, limits.leaseTtlMsMin, limits.leaseTtlMsMax) && isInteger(deadlineMs, 1);
    return isValid ? { key, value, createRevision, modRevision, version, expiry: { ttlMs, deadlineMs } } : undefined;
  }
  if (leaseId === null) return { key, value, createRevision, modRevision, version };
  if (!isInteger(leaseId, 1, limits.leaseIdMax)) return undefined;
  return { key, value, createRevision, modRevision, version, leaseId };
}
