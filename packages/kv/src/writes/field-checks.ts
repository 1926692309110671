/** Computes the size of a command and finds keys that it changes twice, by visiting its keys, ranges and values. */
import { firstWhere, utf8ByteLength } from "@aspenjs/runtime/internal";
import type { KeyRange } from "../entries/key-range.ts";
import { compareKeys } from "../entries/key.ts";
import type { Field, FieldMap } from "./field-scope.ts";

/** The bytes of all keys, values and range bounds together. */
export function byteLengthOf<Item>(fields: Field<Item>, item: Item): number {
  let byteLength = 0;
  const count: FieldMap = {
    key: (key) => void (byteLength += utf8ByteLength(key)),
    range: (range) => void (byteLength += rangeByteLength(range)),
    value: (value) => void (byteLength += value.byteLength),
  };
  fields(item, count, "");
  return byteLength;
}

/** Whether a key is changed twice by name, or by name and by a range. Ranges may overlap each other. */
export function hasRepeatedChange<Item>(fields: Field<Item>, item: Item): boolean {
  const keys: string[] = [];
  const ranges: KeyRange[] = [];
  const collect: FieldMap = {
    key: (key, isChanged) => void (isChanged && keys.push(key)),
    range: (range, isChanged) => void (isChanged && ranges.push(range)),
  };
  fields(item, collect, "");
  if (new Set(keys).size < keys.length) return true;
  if (ranges.length > 0) keys.sort(compareKeys);
  return ranges.some((range) => containsAny(range, keys));
}

/**
 * Whether the range contains any of the sorted keys. It uses a binary search for the first key at or after the range's
 * start, because a valid transaction may have hundreds of long keys and as many ranges.
 */
function containsAny(range: KeyRange, sorted: readonly string[]): boolean {
  const start = range.kind === "prefix" ? range.prefix : range.start;
  const first = sorted[firstWhere(sorted, (key) => compareKeys(key, start) >= 0)];
  if (first === undefined) return false;
  return range.kind === "prefix" ? first.startsWith(range.prefix) : compareKeys(first, range.end) < 0;
}

function rangeByteLength(range: KeyRange): number {
  if (range.kind === "prefix") return utf8ByteLength(range.prefix);
  return utf8ByteLength(range.start) + utf8ByteLength(range.end);
}
