import type { CommandResult, OperationResult } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { stepsMatchModel } from "./random-steps.ts";

/** What the random commands must reach, so that the comparison with the model covers it. */
const OUTCOMES = [
  "append",
  "added",
  "out of bounds",
  "notAnInteger",
  "moved nothing",
  "moved some",
  "moved all",
  "passed over a key",
  "moved a key with a lease",
  "nested: succeeded",
  "nested: failed",
  "nested: nested: succeeded",
  "leases ended",
  "moved a key with a deadline",
  "restarted",
  "not restarted",
];

function outcomesOfStep(result: OperationResult, depth = ""): readonly string[] {
  if (result.kind === "add") return [result.isAdded ? "added" : "out of bounds"];
  if (result.kind === "touch") return [result.isRestarted ? "restarted" : "not restarted"];
  if (result.kind === "transaction") {
    const own = `${depth}nested: ${result.succeeded ? "succeeded" : "failed"}`;
    return [own, ...result.results.flatMap((step) => outcomesOfStep(step, `${depth}nested: `))];
  }
  if (result.kind !== "move") return [result.kind];
  const { entries, isTruncated, nextDueMs } = result;
  if (entries.length === 0) return ["moved nothing"];
  return [
    isTruncated ? "moved some" : "moved all",
    ...(nextDueMs === undefined ? [] : ["passed over a key"]),
    ...(entries.some(({ leaseId }) => leaseId !== undefined) ? ["moved a key with a lease"] : []),
    ...(entries.some(({ expiry }) => expiry !== undefined) ? ["moved a key with a deadline"] : []),
  ];
}

function outcomesOf(result: CommandResult): readonly string[] {
  if (result.kind === "refused") return [result.reason];
  if (result.kind === "leasesTouched") return result.leaseIds.length > 0 ? ["leases ended"] : [];
  if (result.kind !== "written" || result.result.kind !== "transaction") return [];
  return result.result.results.flatMap((step) => outcomesOfStep(step));
}

test("the steps of coordination match the reference model through flushes, restarts and snapshots", async () => {
  const outcomes = new Set((await stepsMatchModel(1, 4)).flatMap(outcomesOf));
  expect(OUTCOMES.filter((outcome) => !outcomes.has(outcome))).toEqual([]);
});
