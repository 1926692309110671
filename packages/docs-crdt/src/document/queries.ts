import { AspenError } from "@aspenjs/runtime";
import { compareBytes, joinBytes } from "@aspenjs/runtime/internal";
import { isValueId, keyOfId, keyRange, prefixRange, type IdRange } from "../entries/entry-id.ts";
import { copyEntry, type Entry } from "../entries/entry.ts";
import { assertKeyId, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { assertOptions } from "./arguments.ts";
import type { EntrySet } from "./entry-set.ts";

/** Selects among a document's current values, in key order. */
export interface ValueQuery {
  readonly prefix?: string;
  /** Continues the listing after this key, which is the last key of the previous page. */
  readonly after?: string;
  readonly isDescending?: boolean;
  /** Returns a page of at most this many results, from 1 to 1,000. Default: all results. */
  readonly limit?: number;
}

/** Selects among what each author wrote last, including deletions and overwritten values. */
export interface EntryQuery extends ValueQuery {
  readonly key?: string;
  readonly author?: KeyId;
}

const VALUE_QUERY = { prefix: "string", after: "string", isDescending: "boolean", limit: "number" };

/** The current values in the order of their keys: for each key the newest entry of all authors. */
export function listValues(set: EntrySet, query: ValueQuery): readonly Entry[] {
  assertOptions(query, VALUE_QUERY, 'document.list({ prefix: "todos/" })');
  const limit = limitOf(query);
  const values: Entry[] = [];
  let last: string | undefined;
  for (const { id } of set.headsIn(rangeOf(query), query.isDescending)) {
    if (values.length >= limit) break;
    if (!isValueId(id)) continue;
    const key = keyOfId(id);
    if (key === last) continue;
    last = key;
    const value = readValue(set, key);
    if (value !== undefined) values.push(value);
  }
  return values;
}

export function readValue(set: EntrySet, key: string): Entry | undefined {
  const head = set.deciding(key);
  if (head === undefined) return undefined;
  const { entry } = set.read(head);
  return entry.content.kind === "put" || entry.content.kind === "blob" ? copyEntry(entry) : undefined;
}

/** Lists the last entry of each author for each key, including deletions. */
export function listEntries(set: EntrySet, query: EntryQuery): readonly Entry[] {
  assertOptions(query, { ...VALUE_QUERY, key: "string", author: "string" }, 'document.entries({ key: "title" })');
  const limit = limitOf(query);
  if (query.author !== undefined) assertKeyId(query.author);
  const range = query.key === undefined ? rangeOf(query) : intersection(rangeOf(query), keyRange(query.key));
  const heads =
    query.author === undefined
      ? set.headsIn(range, query.isDescending)
      : set.headsOf(query.author, range, query.isDescending);
  const entries: Entry[] = [];
  for (const { head } of heads) {
    if (entries.length >= limit) break;
    const signed = set.read(head);
    if (!set.isDeleted(signed)) entries.push(copyEntry(signed.entry));
  }
  return entries;
}

function limitOf({ limit }: ValueQuery): number {
  if (limit === undefined) return Number.POSITIVE_INFINITY;
  if (Number.isSafeInteger(limit) && limit >= 1 && limit <= limits.pageEntriesMax) return limit;
  throw new AspenError("invalid_request", `the limit of a page is a number from 1 to ${limits.pageEntriesMax}`);
}

function rangeOf({ prefix = "", after, isDescending = false }: ValueQuery): IdRange {
  const range = prefixRange(prefix);
  if (after === undefined) return range;
  // The previous page had all entries for the key `after`, so skip those of every author, and prefix deletions too.
  const { from } = keyRange(after);
  const start = from.subarray(0, -1);
  if (isDescending) return { from: range.from, before: smaller(range.before, start) };
  return { from: larger(range.from, joinBytes([start, Uint8Array.of(0xff)])), before: range.before };
}

function intersection(left: IdRange, right: IdRange): IdRange {
  return { from: larger(left.from, right.from), before: smaller(left.before, right.before) };
}

function smaller(left: Uint8Array, right: Uint8Array): Uint8Array {
  return compareBytes(left, right) < 0 ? left : right;
}

function larger(left: Uint8Array, right: Uint8Array): Uint8Array {
  return compareBytes(left, right) > 0 ? left : right;
}
