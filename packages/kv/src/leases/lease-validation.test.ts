import { describe, expect, test } from "vitest";
import { codeOf } from "../../test/refusal-of.ts";
import { limits } from "../limits.ts";
import { assertLeaseBinding, assertLeaseId, assertLeaseTtl } from "./lease-validation.ts";
import type { LeaseBinding } from "./lease.ts";

test.each([
  [1, undefined],
  [limits.leaseIdMax, undefined],
  [0, "invalid_request"],
  [-1, "invalid_request"],
  [1.5, "invalid_request"],
  [limits.leaseIdMax + 1, "invalid_request"],
  [Number.NaN, "invalid_request"],
  [Number.POSITIVE_INFINITY, "invalid_request"],
  ["1" as unknown as number, "invalid_request"],
])("lease id %s: %s", (leaseId, code) => {
  expect(codeOf(() => assertLeaseId(leaseId))).toBe(code);
});

test.each([
  [limits.leaseTtlMsMin, undefined],
  [limits.leaseTtlMsMax, undefined],
  [limits.leaseTtlMsMin - 1, "invalid_request"],
  [limits.leaseTtlMsMax + 1, "invalid_request"],
  [0, "invalid_request"],
  [100.5, "invalid_request"],
  [Number.NaN, "invalid_request"],
  ["1000" as unknown as number, "invalid_request"],
])("a time to live of %s ms: %s", (ttlMs, code) => {
  expect(codeOf(() => assertLeaseTtl(ttlMs))).toBe(code);
});

test("an invalid time to live is reported with its limits", () => {
  expect(() => {
    assertLeaseTtl(1);
  }).toThrow(expect.objectContaining({ details: { min: limits.leaseTtlMsMin, max: limits.leaseTtlMsMax } }));
});

describe("a lease binding", () => {
  test.each<[string, LeaseBinding, string | undefined]>([
    ["that is empty", {}, undefined],
    ["to a lease", { leaseId: 7 }, undefined],
    ["with a time to live", { ttlMs: 1_000 }, undefined],
    ["to a lease and with a time to live", { leaseId: 7, ttlMs: 1_000 }, "invalid_request"],
    ["that keeps the lifetime", { keepLifetime: true }, undefined],
    ["that replaces the lifetime", { keepLifetime: false, ttlMs: 1_000 }, undefined],
    ["that keeps and replaces the lifetime", { keepLifetime: true, ttlMs: 1_000 }, "invalid_request"],
    ["that keeps the lifetime and names a lease", { keepLifetime: true, leaseId: 7 }, "invalid_request"],
    ["with a text for a flag", { keepLifetime: "yes" as never }, "invalid_request"],
    ["to lease 0", { leaseId: 0 }, "invalid_request"],
    ["with a time to live of 0", { ttlMs: 0 }, "invalid_request"],
  ])("%s: %s", (_name, binding, code) => {
    expect(codeOf(() => assertLeaseBinding(binding))).toBe(code);
  });
});
