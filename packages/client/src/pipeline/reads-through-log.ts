/**
 * Converts between a read and a transaction that changes nothing (CO5 in SPEC.md). Only reads whose callers want nothing
 * but values may go this way, because a state in the middle of a batch has no log index.
 */
import { limits, type TransactionOperation, type TransactionResult } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { KeySet } from "@aspenjs/store-kit/internal";
import type { ReadRequest } from "../reads/local-fallback.ts";

/** Only a read whose result is sure to fit has steps, because the later writes do not wait for its outcome. */
export function stepsOf(read: ReadRequest, { keys }: KeySet): TransactionOperation[] | undefined {
  if (read.kind === "get" || read.kind === "getMulti") {
    const fits = keys.length * limits.valueBytesMax < limits.scanPageBytesMax;
    return fits ? keys.map((key) => ({ kind: "get", key })) : undefined;
  }
  if (read.kind !== "scan" || read.continuation !== undefined || (read.limit > 0 && keys.length === 0)) {
    return undefined;
  }
  return [{ kind: "scan", range: read.range, limit: Math.min(read.limit, 1), keysOnly: read.keysOnly }];
}

export function responseOf({ kind, consistency }: ReadRequest, { results, revision }: TransactionResult): object {
  const label = { consistency, appliedIndex: 0, revision };
  const [first] = results;
  if (first?.kind === "scan") return { ...label, entries: first.entries, count: first.count, isTruncated: false };
  const entries = results.map((result) => {
    assert(result.kind === "get", "a step has a result of its kind");
    return result.entry;
  });
  return kind === "get" ? { ...label, entry: entries[0] } : { ...label, entries };
}
