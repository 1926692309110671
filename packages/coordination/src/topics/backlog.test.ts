import { expect, test } from "vitest";
import { Backlog } from "./backlog.ts";

const MEBIBYTE = { value: new Uint8Array(1_048_576) };

test("the largest backlogs drop batches at the client's memory limit, and closing frees all memory", async () => {
  const budget = { bytes: 0, backlogs: new Set() };
  const load = async () => ({ messages: ["kept"], bytes: 0 });
  const topics = [1, ...Array(10).fill(30)].map((count) => {
    const backlog = new Backlog(budget, load);
    const cursor = backlog.open();
    for (let revision = 1; revision <= count; revision += 1) backlog.push(revision, MEBIBYTE);
    return { backlog, cursor };
  });
  expect(budget.bytes).toBeLessThan(258 * 1_048_576);
  const [small, large] = topics;
  expect(() => large.backlog.read(large.cursor, 0)).toThrow(expect.objectContaining({ code: "lagged" }));
  await small.backlog.read(small.cursor, 0);
  expect(small.backlog.read(small.cursor, 0)).toEqual(["kept"]);
  for (const { backlog, cursor } of topics) backlog.close(cursor);
  expect(budget).toEqual({ bytes: 0, backlogs: new Set() });
});
