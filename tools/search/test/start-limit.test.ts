import { expect, test } from "vitest";
import { startLimit } from "../src/start-limit.ts";

test("only searches whose turn comes after the limit are replaced, by a test that says so", () => {
  let nowMs = 100;
  const { load } = startLimit(100, () => nowMs);
  expect(load("a.search.test.ts")).toBeUndefined();
  nowMs += 1;
  expect(load("a.search.test.ts")).toContain("no time was left");
  expect(load("a.test.ts")).toBeUndefined();
  expect(load("search.ts")).toBeUndefined();
});
