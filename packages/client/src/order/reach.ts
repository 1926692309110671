import type { KeyRange, TransactionOperation, WriteCommand } from "@aspenjs/api";
import { isKeyInRange, reachOfWrite } from "@aspenjs/api/internal";

/** The keys that a call reads or changes. */
export interface Reach {
  readonly keys: readonly string[];
  readonly ranges: readonly KeyRange[];
}

export const NO_REACH: Reach = { keys: [], ranges: [] };
export const ALL_KEYS: Reach = { keys: [], ranges: [{ kind: "prefix", prefix: "" }] };

/**
 * Returns the keys and ranges that a write touches. The prefixes of a `move` are added as ranges, because
 * `reachOfWrite` reports them only as keys.
 */
export function reachOfCommand(command: WriteCommand): Reach {
  const reach = reachOfWrite(command);
  addMoves(command, reach.ranges);
  return reach;
}

function addMoves(step: WriteCommand | TransactionOperation, ranges: KeyRange[]): void {
  if (step.kind === "transaction") for (const inner of [...step.success, ...step.failure]) addMoves(inner, ranges);
  if (step.kind !== "move") return;
  for (const prefix of [step.from, step.to]) if (prefix !== undefined) ranges.push({ kind: "prefix", prefix });
}

export function reachOfKeys(keys: readonly string[]): Reach {
  return { keys, ranges: NO_REACH.ranges };
}

/**
 * Returns the reach of a scan. A range that holds exactly one key, as for `has`, is recorded as that key, because
 * keys are looked up in a map and ranges are compared one by one.
 */
export function reachOfRange(range: KeyRange): Reach {
  const isOneKey = range.kind === "range" && range.end === `${range.start}\u0000`;
  return isOneKey ? reachOfKeys([range.start]) : { keys: [], ranges: [range] };
}

export function startOf(range: KeyRange): string {
  return range.kind === "prefix" ? range.prefix : range.start;
}

export function overlap(left: KeyRange, right: KeyRange): boolean {
  return isKeyInRange(startOf(left), right) || isKeyInRange(startOf(right), left);
}

export function isSameRange(left: KeyRange, right: KeyRange): boolean {
  if (startOf(left) !== startOf(right)) return false;
  return left.kind === "prefix" ? right.kind === "prefix" : right.kind === "range" && left.end === right.end;
}
