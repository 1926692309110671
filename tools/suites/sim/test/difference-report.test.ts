import { expect, test } from "vitest";
import { differenceText } from "../src/difference-report.ts";

test("describes the first line that differs", () => {
  expect(differenceText(["a", "b", "c"], ["a", "x", "y"], false)).toMatch(/in line 2:\n1: b\n2: x$/);
});

test("a shorter trace differs where it ends", () => {
  expect(differenceText(["a"], ["a", "b"], false)).toMatch(/in line 2:\n1: \(end of trace\)\n2: b$/);
});

test("without a different line it says whether the runs are equal", () => {
  expect(differenceText(["a"], ["a"], true)).toContain("runs are equal");
  expect(differenceText(["a"], ["a"], false)).toContain("events that are not in the trace");
});
