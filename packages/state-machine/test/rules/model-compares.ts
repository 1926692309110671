/** How the reference model compares keys, values and numbers. */
import type { Compare, Expected, KeyValueEntry } from "@aspenjs/kv";

export function order(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

export function matches(actual: KeyValueEntry | undefined, expected: Expected): boolean {
  if (expected.kind === "absent") return actual === undefined;
  if (actual === undefined) return false;
  if (expected.kind === "value") return Buffer.from(actual.value).equals(expected.value);
  return actual.modRevision === expected.modRevision;
}

export function holds(compare: Compare, entry: KeyValueEntry | undefined): boolean {
  if (compare.target === "value") {
    return entry !== undefined && stands(orderOfBytes(entry.value, compare.value), compare.operator);
  }
  const numbers = { version: 0, createRevision: 0, modRevision: 0, lease: entry?.leaseId ?? 0, ...entry };
  return stands(Math.sign(numbers[compare.target] - compare.number), compare.operator);
}

function orderOfBytes(left: Uint8Array, right: Uint8Array): number {
  const [one, other] = [Buffer.from(left).toString("hex"), Buffer.from(right).toString("hex")];
  return one < other ? -1 : Number(one > other);
}

export function stands(sign: number, operator: Compare["operator"]): boolean {
  return { "=": sign === 0, "!=": sign !== 0, "<": sign < 0, ">": sign > 0 }[operator];
}
