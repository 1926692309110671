/**
 * All users of a semaphore, a barrier or a set of partitions must agree on one number, such as the limit. Their keys
 * start with `PREFIX/NUMBER/`, for example `coordination/semaphore/uploads/5/`. Each number that is in use is a
 * variant. A transaction can require that no other variant has keys, and no key remains when all users have left.
 */
import type { KeyRange, OperationResult, RangeCompare, TransactionOperation } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

/**
 * Returns conditions that hold if every key of the form `PREFIX/NUMBER/…` has this number, so that all users agree on
 * it.
 */
export function onlyVariant(prefix: string, number: number): RangeCompare[] {
  return othersOf(prefix, number).map((range) => ({ range, target: "count", operator: "=", number: 0 }));
}

/**
 * Returns the scans that find a key with a different number after the prefix, for the message of {@link
 * variantConflict}.
 */
export function findVariant(prefix: string, number: number): TransactionOperation[] {
  return othersOf(prefix, number).map((range) => ({ kind: "scan", range, limit: 1, keysOnly: true }));
}

/**
 * Returns the error for a caller whose number, such as a limit, differs from the one that others use.
 * @param what names the number, such as `the limit of the semaphore "a"`
 */
export function variantConflict(
  what: string,
  prefix: string,
  given: number,
  results: readonly OperationResult[],
): AspenError {
  const [other] = results.flatMap((result) => (result.kind === "scan" ? result.entries : []));
  return numberConflict(what, given, Number.parseInt(other?.key.slice(prefix.length) ?? "0", 10));
}

export function numberConflict(what: string, given: number, actual: number): AspenError {
  const message = `${what} is ${actual}, not ${given}; all who use it at one time must give the same number`;
  return new AspenError("conflict", message, { details: { given, actual } });
}

function othersOf(prefix: string, number: number): KeyRange[] {
  // The two ranges cover all keys that start with a digit, except those under `NUMBER/`. In ASCII, "0" follows "/" and
  // ":" follows "9".
  return [
    { kind: "range", start: `${prefix}0`, end: `${prefix}${number}/` },
    { kind: "range", start: `${prefix}${number}0`, end: `${prefix}:` },
  ];
}
