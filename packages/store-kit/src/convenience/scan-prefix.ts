/**
 * Reads the keys with a prefix as one call. A short scan between two writes goes through the log, and shares their
 * round trip.
 */
import { limits, type CallOptions, type KeyValueEntry, type TransactionResult } from "@aspenjs/kv";
import { assertKeyRange, encodeContinuation } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { restoredPages } from "../one-revision/pages-at-one-revision.ts";
import { readRange, type RangeRequest } from "../one-revision/read-range.ts";
import type { Keyspace } from "../pipeline/keyspace.ts";

/**
 * A scan counts as short up to these sizes. They are low, because every member runs a scan that goes through the log,
 * and keeps its result for a while.
 */
const SHORT_ENTRIES_MAX = 200;
const SHORT_BYTES_MAX = 256 * 1_024;
/**
 * The most entries of a scan that is sent as a transaction. It exceeds `SHORT_ENTRIES_MAX`, because the writes before
 * the scan may add keys.
 */
const LOG_READ_ENTRIES_MAX = 490;
const REMEMBERED_MAX = 1_000;

/**
 * The scans that were short the last time they ran. A small `limit` does not make a scan short, because each value may
 * have 1 MiB.
 */
class ShortScans {
  readonly names = new Set<string>();

  note(name: string, entries: readonly KeyValueEntry[]): void {
    const isShort =
      entries.length <= SHORT_ENTRIES_MAX &&
      entries.reduce((sum, { key, value }) => sum + key.length + value.byteLength, 0) <= SHORT_BYTES_MAX;
    this.names.delete(name);
    if (isShort) this.names.add(name);
    if (this.names.size > REMEMBERED_MAX) this.names.delete(this.names.values().next().value ?? name);
  }
}

export function scanPrefix(
  keyspace: Keyspace,
  prefix: string,
  { limit, reverse }: { readonly limit: number; readonly reverse: boolean },
  options: CallOptions | undefined,
): Promise<readonly KeyValueEntry[]> {
  const { store, root } = keyspace;
  const request = { range: { kind: "prefix", prefix }, limit, reverse } as const;
  assertKeyRange(request.range);
  const shortScans = root.state.get(ShortScans);
  const name = `scan ${limit} ${reverse} ${keyspace.prefix}${prefix}`;
  const step = { kind: "scan", ...request, limit: Math.min(limit, LOG_READ_ENTRIES_MAX) } as const;
  const logReadSteps = () => (shortScans.names.has(name) ? [step] : undefined);
  const call = {
    access: "readEntries",
    keys: [],
    ranges: [request.range],
    sharedBy: name,
    logReadSteps,
    options,
  } as const;
  return keyspace.run(call, async (subOptions, result) => {
    const entries = result
      ? await entriesOf(keyspace, request, result, subOptions ?? {})
      : (await readRange(store, request, subOptions)).entries;
    shortScans.note(name, entries);
    return entries;
  });
}

/**
 * Returns the entries of a scan that went through the log. If they did not fit in one page, the remaining entries are
 * read at the revision of that page, because later writes of the client may have taken effect since.
 */
async function entriesOf(
  { store, prefix }: Keyspace,
  { range, limit, reverse }: Required<RangeRequest>,
  { results: [page], revision }: TransactionResult,
  options: CallOptions,
): Promise<readonly KeyValueEntry[]> {
  assert(page?.kind === "scan", "a step has a result of its kind");
  const after = page.entries.at(-1)?.key;
  if (!page.isTruncated || after === undefined || page.entries.length >= limit) return page.entries;
  const continuation = encodeContinuation({ after: prefix + after, reverse });
  const first = { ...page, continuation, revision, consistency: "linearizable", appliedIndex: 0 } as const;
  const request = { range, reverse, limit: Math.min(limit, limits.scanLimitMax) };
  const entries: KeyValueEntry[] = [];
  // A transaction does not tell its log time, so the remaining pages also skip the keys that have expired since.
  const now = await store.scan({ range, limit: 1, keysOnly: true }, options);
  for await (const restored of restoredPages(store, request, { ...now, revision }, first, options)) {
    if (entries.push(...restored.entries) >= limit) break;
  }
  return entries.slice(0, limit);
}
