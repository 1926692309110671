/** Whether the conditions of a command hold. */
import {
  limits,
  type Compare,
  type CompareOperator,
  type Expected,
  type KeyValueEntry,
  type NumberTarget,
  type RangeCompare,
} from "@aspenjs/kv";
import { compareBytes, unreachable } from "@aspenjs/runtime/internal";
import { userKeyBounds } from "../keys/key-bounds.ts";
import type { ChangeContext, KeyChanges } from "./key-changes.ts";

export function isExpected(actual: KeyValueEntry | undefined, expected: Expected, context: ChangeContext): boolean {
  switch (expected.kind) {
    case "absent":
      return actual === undefined;
    case "value":
      return actual !== undefined && compareValues(actual.value, expected.value, context) === 0;
    case "modRevision":
      return actual !== undefined && actual.modRevision === expected.modRevision;
    default:
      return unreachable(expected);
  }
}

/** Whether all compares hold. Returns `undefined` if the command's range compares have read more keys than they may. */
export function allHold(
  compares: readonly (Compare | RangeCompare)[],
  changes: KeyChanges,
  context: ChangeContext,
): boolean | undefined {
  const ofKeys: Compare[] = [];
  const ofRanges: RangeCompare[] = [];
  for (const compare of compares) {
    if (compare.target === "count" || compare.target === "newestModRevision") ofRanges.push(compare);
    else ofKeys.push(compare as Compare);
  }
  if (!keysHold(ofKeys, changes, context)) return false;
  for (const compare of ofRanges) {
    const number = measureRange(compare, changes);
    if (number === undefined) return undefined;
    if (!isInOrder(compare.operator, number - compare.number)) return false;
  }
  return true;
}

/**
 * Returns the number of keys in a range or their newest revision, or `undefined` if that would read too many keys. A
 * count has no such limit, because a table counts without reading the keys.
 */
function measureRange({ range, target }: RangeCompare, changes: KeyChanges): number | undefined {
  const bounds = userKeyBounds(range);
  if (bounds === undefined) return 0;
  if (target === "count") return changes.keys.count(bounds);
  const room = limits.comparedKeysMax - changes.comparedKeyCount;
  let newest = 0;
  for (const { modRevision } of changes.keys.entriesIn(bounds, { reverse: false, keysOnly: true }, room + 1)) {
    changes.comparedKeyCount += 1;
    newest = Math.max(newest, modRevision);
  }
  return changes.comparedKeyCount > limits.comparedKeysMax ? undefined : newest;
}

/**
 * Whether all compares of single keys hold. It reads each key once, as a thousand compares may name the same large
 * value.
 */
function keysHold(compares: readonly Compare[], changes: KeyChanges, context: ChangeContext): boolean {
  const byKey = new Map<string, Compare[]>();
  for (const compare of compares) {
    const others = byKey.get(compare.key);
    if (others === undefined) byKey.set(compare.key, [compare]);
    else others.push(compare);
  }
  return [...byKey].every(([key, ofKey]) => {
    const entry = changes.keys.get(key);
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

/**
 * Whether `left operator right` holds. `difference` is negative, zero or positive if `left` is smaller, equal or
 * larger.
 */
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
function compareValues(left: Uint8Array, right: Uint8Array, context: Pick<ChangeContext, "compareBytes">): number {
  return (context.compareBytes ?? compareBytes)(left, right);
}
