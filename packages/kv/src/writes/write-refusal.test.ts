import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { WRITE_REFUSALS, writeRefusalError, type WriteRefusal } from "./write-refusal.ts";

test.each<[WriteRefusal, string, boolean]>([
  ["leaseNotFound", "not_found", false],
  ["leaseExists", "conflict", false],
  ["tooManyLeases", "resource_exhausted", true],
  ["tooManyKeys", "batch_too_large", false],
  ["resultTooLarge", "batch_too_large", false],
])("%s gives error %s, retryable: %s, outcome: not_applied", (refusal, code, retryable) => {
  const error = writeRefusalError(refusal);
  expect(error).toBeInstanceOf(AspenError);
  expect([error.code, error.retryable, error.details]).toEqual([code, retryable, { outcome: "not_applied" }]);
});

test("every refusal has its own message", () => {
  const messages = WRITE_REFUSALS.map((refusal) => writeRefusalError(refusal).message);
  expect(new Set(messages).size).toBe(WRITE_REFUSALS.length);
});
