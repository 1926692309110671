/**
 * Converts a read to a transaction that changes nothing, and the transaction's result back to a response (CO5 in
 * SPEC.md). Such a read goes through the log, so it can be sent between two pending writes. This works only if the
 * caller needs nothing but values, because a state in the middle of a batch has no log index.
 */
import { limits, type TransactionOperation, type TransactionResult } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { KeySet } from "@aspenjs/store-kit/internal";
import type { ReadRequest } from "../reads/local-fallback.ts";

/**
 * Returns the steps of the transaction, or `undefined` if the result might be too large for a transaction. The read
 * must not fail for its size, because the later writes do not wait for its outcome.
 */
export function stepsOf(read: ReadRequest, { keys }: KeySet): TransactionOperation[] | undefined {
  if (read.kind === "get" || read.kind === "getMulti") {
    const fits = keys.length * limits.valueBytesMax < limits.scanPageBytesMax;
    return fits ? keys.map((key) => ({ kind: "get", key })) : undefined;
  }
  if (read.kind !== "scan" || read.continuation !== undefined || read.logTimeMs !== undefined) return undefined;
  if (read.limit > 0 && keys.length === 0) return undefined;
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
