import { limits } from "../limits.ts";
import type { TransactionCommand } from "./transaction.ts";

export interface TransactionShape {
  /** The compares and steps of all branches, with those of nested transactions. */
  readonly itemCount: number;
  /** The nesting depth, which is 1 without nested transactions. */
  readonly depth: number;
}

/**
 * Counts the items and the depth of a transaction. It stops beyond the limits, so that it also ends for a transaction
 * that contains itself.
 */
export function transactionShape({ compares, success, failure }: TransactionCommand, level = 1): TransactionShape {
  let itemCount = compares.length + success.length + failure.length;
  let depth = level;
  for (const branch of [success, failure]) {
    for (const step of branch) {
      if (depth > limits.transactionDepthMax || itemCount > limits.transactionItemsMax) return { itemCount, depth };
      if (step.kind !== "transaction") continue;
      const nested = transactionShape(step, level + 1);
      itemCount += nested.itemCount;
      depth = Math.max(depth, nested.depth);
    }
  }
  return { itemCount, depth };
}
