import type { LogEntry, LogId } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { LeaderCompleteness } from "./leader-completeness.ts";
import type { NodeLogs } from "./node-logs.ts";

const entry = { index: 33, term: 3, payload: { kind: "blank" } } as unknown as LogEntry;

function checkerOf(held: readonly number[]): LeaderCompleteness {
  const logs = { written: () => ({ holds: ({ index }: LogId) => held.includes(index) }) };
  return new LeaderCompleteness(logs as unknown as NodeLogs);
}

test("a leader has what was committed in an earlier term, and may lack an old entry that was committed later", () => {
  const checker = checkerOf([]);
  checker.onRole(1, "leader", 6);
  checker.onApplied(1, entry);
  // It was elected before, and wakes up late.
  checker.onRole(3, "leader", 5);
  expect(() => checker.onRole(3, "leader", 7)).toThrow("without the committed entry 33.3");
  const early = checkerOf([]);
  early.onRole(1, "leader", 3);
  early.onApplied(1, entry);
  expect(() => early.onRole(3, "leader", 5)).toThrow("without the committed entry 33.3");
});
