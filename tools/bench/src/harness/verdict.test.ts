import { expect, test } from "vitest";
import { compareFigures } from "./verdict.ts";

test("a steady loss is behind, also while the machine changes its speed", () => {
  const { ratio, verdict } = compareFigures([[80, 40, 160]], [[100, 50, 200]], "more");
  expect(ratio).toBeCloseTo(0.8);
  expect(verdict).toBe("behind");
});

test("less memory or time is ahead", () => {
  expect(compareFigures([[50], [51]], [[100], [100]], "less").verdict).toBe("ahead");
});

test.each([
  ["is small", [[97, 97, 97]], [[100, 100, 100]]],
  ["is within the differences between turns", [[50, 130, 80]], [[100, 100, 100]]],
  ["two pairs show", [[80, 85]], [[100, 100]]],
  ["only one of the processes has", [Array(20).fill(70), Array(20).fill(100)], Array(2).fill(Array(20).fill(100))],
])("a loss that %s is level", (_, ours: number[][], theirs: number[][]) => {
  expect(compareFigures(ours, theirs, "more").verdict).toBe("level");
});

test("one pair is not judged", () => {
  expect(compareFigures([[1]], [[2]], "more")).toEqual({ ratio: 0.5, noise: undefined, verdict: "unknown" });
});

test("a missing figure is an error", () => {
  expect(() => compareFigures([[1, 1]], [[1]], "more")).toThrow("without a figure");
});
