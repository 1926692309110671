import { expect, test } from "vitest";
import { backoffMs } from "./backoff.ts";

test("a pause doubles up to its maximum", () => {
  expect([0, 1, 3, 6, 5_000].map((doublings) => backoffMs(100, doublings, 5_000))).toEqual([
    100, 200, 800, 5_000, 5_000,
  ]);
});

test("a first pause of 0 stays 0 after any number of failures", () => {
  expect(backoffMs(0, 5_000, 1_000)).toBe(0);
});
