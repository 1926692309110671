import { expect, test } from "vitest";
import { assertLimitsFit } from "./limits.ts";

test("the largest messages fit their bounds", () => {
  expect(assertLimitsFit).not.toThrow();
});
