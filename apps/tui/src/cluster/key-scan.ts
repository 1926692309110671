/** Scans the part of a range that the ticket reaches. A node rejects a scan whose range leaves the ticket's prefixes. */
import { compareKeys, type CallOptions, type ReadLabel } from "@aspenjs/kv";
import { prefixEnd } from "@aspenjs/kv/internal";
import type { CheckedEntry, CheckedStore } from "@aspenjs/operator/internal";
import { reachIn } from "../state/ticket-scope.ts";
import type { ClusterAccess } from "./resources.ts";

export interface KeySource {
  readonly store: Pick<CheckedStore, "scan">;
  readonly keyPrefixes: readonly string[];
}

export interface KeyScan {
  readonly start: string;
  readonly end: string;
  /** The most keys to return. With 0, the keys are only counted. */
  readonly limit: number;
  readonly reverse?: boolean;
}

export interface ScannedKeys {
  /** The entries, without their values. */
  readonly entries: readonly CheckedEntry[];
  readonly count: number;
  /** Whether more keys may follow. */
  readonly isTruncated: boolean;
  /** The label of the first response, or `undefined` if the ticket reaches nothing of the range. */
  readonly label: ReadLabel | undefined;
}

/** A key that sorts after every key in practical use. */
const LAST = "\u{10ffff}\u{10ffff}";

/** Returns the first key that sorts after all keys with the prefix. */
export function endOfPrefix(prefix: string): string {
  return (prefix === "" ? undefined : prefixEnd(prefix)) ?? prefix + LAST;
}

export function keySourceOf({ client, ticket }: ClusterAccess): KeySource {
  return { store: client.store, keyPrefixes: ticket.keyPrefixes };
}

export async function scanKeys(
  { store, keyPrefixes }: KeySource,
  { start, end, limit, reverse = false }: KeyScan,
  options: CallOptions,
): Promise<ScannedKeys> {
  const ranges = reachIn("", keyPrefixes).flatMap((prefix) => {
    const [, from = start] = [start, prefix].sort(compareKeys);
    const [to = end] = [end, endOfPrefix(prefix)].sort(compareKeys);
    return compareKeys(from, to) < 0 ? [{ kind: "range", start: from, end: to } as const] : [];
  });
  const entries: CheckedEntry[] = [];
  let count = 0;
  let label: ReadLabel | undefined;
  for (const range of reverse ? ranges.toReversed() : ranges) {
    if (limit > 0 && entries.length === limit) return { entries, count, isTruncated: true, label };
    const request = { range, limit: limit - entries.length, reverse, keysOnly: true, fallback: "local" } as const;
    const page = await store.scan(request, options);
    entries.push(...page.entries);
    count += page.count;
    label ??= page;
    if (limit > 0 && page.isTruncated) return { entries, count, isTruncated: true, label };
  }
  return { entries, count, isTruncated: false, label };
}
