import { limits, type KeyRange, type SqlReader, type SqlReading } from "@aspenjs/kv";
import { intersection, namedRanges } from "./key-ranges.ts";
import { visibleRanges } from "./sql-views.ts";

/** A text that sorts behind every key, because it is longer than any and has the highest character. */
const BEHIND_ALL_KEYS = "\u{10FFFF}".repeat(limits.keyBytesMax);

export function sqlReaderOf(read: SqlReader["read"]): SqlReader {
  return { read, rangesOf };
}

/** Returns ranges with all keys on which the result of a query can depend. They may have other keys too. */
function rangesOf(query: Pick<SqlReading, "sql" | "parameters" | "keyPrefixes">): readonly KeyRange[] {
  // These two views are all that a query can read.
  if (!/kv|leases/i.test(query.sql)) return [];
  const visible = visibleRanges(query.keyPrefixes);
  const named = namedRanges(query.sql, query.parameters)?.ranges;
  const ranges = named === undefined ? visible : intersection(named, visible);
  return ranges.map(({ lower, upper = BEHIND_ALL_KEYS }) => ({ kind: "range", start: lower, end: upper }));
}
