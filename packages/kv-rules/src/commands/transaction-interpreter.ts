import { limits, unreachable, type Compare, type CompareOperator, type KeyValueEntry, type NumberTarget, type OperationResult, type TransactionCommand, type TransactionOperation } from "@aspenjs/api";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import { scanTable } from "../keys/scan-page.ts";
import type { ChangeContext, KeyChanges, Refused } from "./key-changes.ts";
import { deleteKeys, deleteRange, type DeleteOutcome } from "./key-deletion.ts";

type TransactionOutcome =
  | { readonly kind: "run"; readonly succeeded: boolean; readonly results: readonly OperationResult[] }
  | Refused;

type OperationOutcome = { readonly kind: "run"; readonly result: OperationResult } | Refused;

const RESULT_TOO_LARGE: Refused = { kind: "refused", reason: "resultTooLarge" };

/** The caller undoes the changes of a refused transaction. */
export function runTransaction(
  { compares, success, failure }: TransactionCommand,
  context: ChangeContext,
  changes: KeyChanges,
): TransactionOutcome {
  const succeeded = allHold(compares, context);
  const results: OperationResult[] = [];
  for (const operation of succeeded ? success : failure) {
    const outcome = runOperation(operation, context, changes);
    if (outcome.kind === "refused") return outcome;
    results.push(outcome.result);
  }
  return { kind: "run", succeeded, results };
}

function runOperation(operation: TransactionOperation, context: ChangeContext, changes: KeyChanges): OperationOutcome {
  switch (operation.kind) {
    case "get": {
      const entry = context.table.get(operation.key);
      if (entry !== undefined && !changes.addToResult(entry)) return RESULT_TOO_LARGE;
      return { kind: "run", result: { kind: "get", entry } };
    }
    case "set": {
      const outcome = changes.set(operation.key, operation.value, operation);
      if (outcome.kind === "refused") return outcome;
      const { previous } = outcome;
      if (operation.returnPrevious !== true || previous === undefined) return { kind: "run", result: { kind: "set" } };
      return changes.addToResult(previous) ? { kind: "run", result: { kind: "set", previous } } : RESULT_TOO_LARGE;
    }
    case "delete":
      return deletion(deleteKeys([operation.key], operation.returnPrevious, changes));
    case "deleteRange":
      return deletion(deleteRange(operation.range, operation.returnPrevious, context, changes));
    case "scan":
      return scan(operation, context.table, changes);
    default:
      return unreachable(operation);
  }
}

function deletion(outcome: DeleteOutcome): OperationOutcome {
  if (outcome.kind === "refused") return outcome;
  const { deletedCount, previous } = outcome;
  if (previous === undefined) return { kind: "run", result: { kind: "delete", deletedCount } };
  return { kind: "run", result: { kind: "delete", deletedCount, previous } };
}

function scan(
  operation: Extract<TransactionOperation, { readonly kind: "scan" }>,
  table: KeyValueTable,
  changes: KeyChanges,
): OperationOutcome {
  const { range, limit = limits.scanLimitDefault, reverse = false, keysOnly = false } = operation;
  const page = scanTable(table, { range, limit, reverse, keysOnly, after: undefined });
  if (!page.entries.every((entry) => changes.addToResult(entry))) return RESULT_TOO_LARGE;
  return { kind: "run", result: { kind: "scan", ...page } };
}

/** Reads each key once: a thousand compares may name the same large value. */
function allHold(compares: readonly Compare[], context: ChangeContext): boolean {
  const byKey = new Map<string, Compare[]>();
  for (const compare of compares) {
    const others = byKey.get(compare.key);
    if (others === undefined) byKey.set(compare.key, [compare]);
    else others.push(compare);
  }
  return [...byKey].every(([key, ofKey]) => {
    const entry = context.table.get(key);
    return ofKey.every((compare) => holds(compare, entry, context));
  });
}

function holds(compare: Compare, entry: KeyValueEntry | undefined, context: ChangeContext): boolean {
  if (compare.target !== "value") {
    return isInOrder(compare.operator, numberOf(compare.target, entry) - compare.number);
  }
  return entry !== undefined && isInOrder(compare.operator, compareValues(entry.value, compare.value, context));
}

function numberOf(target: NumberTarget, entry: KeyValueEntry | undefined): number {
  if (entry === undefined) return 0;
  return target === "lease" ? (entry.leaseId ?? 0) : entry[target];
}

/** @param difference negative when the left side is the smaller one */
function isInOrder(operator: CompareOperator, difference: number): boolean {
  switch (operator) {
    case "=":
      return difference === 0;
    case "!=":
      return difference !== 0;
    case "<":
      return difference < 0;
    case ">":
      return difference > 0;
    default:
      return unreachable(operator);
  }
}

/** @returns a negative number, zero or a positive number: the left value is smaller, equal or larger, by its bytes */
export function compareValues(
  left: Uint8Array,
  right: Uint8Array,
  { compareBytes }: Pick<ChangeContext, "compareBytes">,
): number {
  if (compareBytes !== undefined) return compareBytes(left, right);
  const length = Math.min(left.byteLength, right.byteLength);
  for (let position = 0; position < length; position += 1) {
    const difference = (left[position] ?? 0) - (right[position] ?? 0);
    if (difference !== 0) return difference;
  }
  return left.byteLength - right.byteLength;
}
