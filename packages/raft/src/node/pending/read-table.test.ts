import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ReadTable } from "./read-table.ts";

const clock = { defer: (callback: () => void) => void setImmediate(callback) };

test.each([
  [32, [32]],
  [64, [32, 32]],
  [1_000, [512, 488]],
])("the answers to %i reads leave in order, in writes of %j", async (count, expected) => {
  const table = new ReadTable(count, clock);
  const unsent: number[] = [];
  const writes: number[][] = [];
  const reads = Array.from({ length: count }, async (_, number) => {
    await table.add("quorum");
    // As the transport does: one write in the turn after the first answer.
    if (unsent.push(number) === 1) clock.defer(() => writes.push(unsent.splice(0)));
  });
  table.ask("quorum", () => 1);
  table.ready(1, 5, 5);
  await Promise.all(reads);
  await new Promise<void>(clock.defer);
  expect(writes.map(({ length }) => length)).toEqual(expected);
  expect(writes.flat()).toEqual([...reads.keys()]);
  expect(table.size).toBe(0);
});

test("postponed reads count against the bound, and are rejected when the node stops", async () => {
  const table = new ReadTable(64, clock);
  const reads = Promise.allSettled(Array.from({ length: 64 }, () => table.add("quorum")));
  table.ask("quorum", () => 1);
  table.ready(1, 5, 5);
  expect(table.size).toBe(32);
  table.rejectAll(new AspenError("shutting_down", "this node stops"));
  expect((await reads).filter(({ status }) => status === "rejected")).toHaveLength(32);
  for (let turn = 0; turn < 3; turn += 1) await new Promise<void>(clock.defer);
  expect(table.size).toBe(0);
});

test("R6: an answer to the reads of one step says nothing about those that came later", async () => {
  const table = new ReadTable(9, clock);
  const answered: string[] = [];
  const early = table.add("quorum").then(() => answered.push("early"));
  expect(table.ask("quorum", () => 1)).toBe(1);
  const late = table.add("quorum").then(() => answered.push("late"));
  expect(table.ask("quorum", () => 2)).toBe(2);
  table.ready(1, 5, 5);
  await early;
  await Promise.resolve();
  expect(answered).toEqual(["early"]);
  table.ready(2, 6, 6);
  await late;
  expect(table.size).toBe(0);
});

test("R12: a read beyond the bound is refused, in whichever state the others wait", async () => {
  const table = new ReadTable(2, clock);
  const reads = [table.add("quorum"), table.add("quorum")];
  expect(() => table.add("quorum")).toThrow(AspenError);
  expect(table.ask("quorum", () => 7)).toBe(7);
  expect(() => table.add("lease")).toThrow("too many reads wait");
  table.ready(7, 5, 4);
  expect(() => table.add("lease")).toThrow("too many reads wait");
  table.noteApplied(5);
  await Promise.all(reads);
  void table.add("lease");
  expect(table.size).toBe(1);
});
