/** Reduces log records to what subscribers of earlier releases can decode. `fold-batch.ts` does the same for batches. */
import type { LogRecord, TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { atFirstLevel, isWrite } from "@aspenjs/kv/internal";

/**
 * Removes `onlyTtl` from the `get` steps of a transaction. Clients up to release 0.6.0 cannot decode it. It is internal
 * and changes no key, so no subscriber gets it.
 */
export function withPlainGets(transaction: TransactionCommand): TransactionCommand {
  const plain = (step: TransactionOperation): TransactionOperation => {
    if (step.kind === "transaction") return withPlainGets(step);
    return step.kind === "get" ? { kind: "get", key: step.key } : step;
  };
  return { ...transaction, success: transaction.success.map(plain), failure: transaction.failure.map(plain) };
}

/**
 * Reduces a record to the part that a client of write level 0 (releases 0.1.0 and 0.2.0) can decode, and marks it as
 * partial (KF4). For example, a transaction loses its `append` steps.
 * @returns `undefined` if nothing is left
 */
export function forEarlierClient(record: LogRecord): LogRecord | undefined {
  if (record.kind !== "command" || !isWrite(record.action)) return record;
  const action = atFirstLevel(record.action);
  return action === record.action ? record : action && { ...record, action, isPartial: true };
}
