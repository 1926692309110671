/**
 * Limits how many writes share one log entry, by giving each write a weight. A node applies a log entry without a
 * pause, so one batch must not be more work than one large transaction. The weight of a write is at least the number of
 * keys that it may touch.
 */
import { limits, type TransactionCommand, type TransactionOperation, type WriteCommand } from "@aspenjs/kv";
import { unreachable } from "@aspenjs/runtime/internal";

export const BATCH_WEIGHT_MAX = limits.transactionItemsMax;

/** The weight of a write that gets an entry of its own. */
const ALONE = Number.POSITIVE_INFINITY;
/** The weight of counting keys. A count reads no keys, but one row for about every 64 of them. */
const COUNT_WEIGHT = 16;

export function batchWeightOf(write: WriteCommand): number {
  switch (write.kind) {
    case "set":
    case "delete":
      return 2;
    case "compareAndSwap":
    case "compareAndDelete":
      return 3;
    case "setMulti":
      return 2 * write.pairs.length;
    case "deleteMulti":
      return 2 * write.keys.length;
    case "transaction":
      // The depth starts at 2, because a follower of the last release may show the batch as one outer transaction.
      return transactionWeight(write, 2);
    // A range deletion gets its own entry, because only the state knows how many keys it touches.
    case "deleteRange":
    // Lease commands get their own entries, because a node of the last release expects none in a batch.
    case "leaseGrant":
    case "leaseRevoke":
      return ALONE;
    default:
      return unreachable(write);
  }
}

function transactionWeight({ compares, success, failure }: TransactionCommand, depth: number): number {
  if (depth > limits.transactionDepthMax) return ALONE;
  let weight = 1;
  for (const { target } of compares) {
    if (target === "newestModRevision") return ALONE;
    weight += target === "count" ? COUNT_WEIGHT : 1;
  }
  for (const step of success) weight += stepWeight(step, depth);
  for (const step of failure) weight += stepWeight(step, depth);
  return weight;
}

function stepWeight(step: TransactionOperation, depth: number): number {
  switch (step.kind) {
    case "get":
    case "set":
    case "delete":
    case "append":
    case "add":
    case "touch":
      return 1;
    case "scan":
      return step.limit === 0 ? COUNT_WEIGHT : (step.limit ?? limits.scanLimitDefault);
    case "move":
      return 1 + step.limit;
    case "deleteRange":
      return ALONE;
    case "transaction":
      return transactionWeight(step, depth + 1);
    default:
      return unreachable(step);
  }
}
