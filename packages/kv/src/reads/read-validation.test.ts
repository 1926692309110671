import { expect, test } from "vitest";
import { codeOf, refusalOf } from "../../test/refusal-of.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import { limits } from "../limits.ts";
import { assertLeasePosition, assertReadEntries, assertReadKeys } from "./read-validation.ts";

const keys = (count: number) => Array.from({ length: count }, (_, item) => `k${item}`);

test.each<[string, readonly string[], string | undefined]>([
  ["one key", ["k"], undefined],
  ["one key several times", ["k", "a", "k"], undefined],
  ["the maximum number of keys", keys(limits.batchItemsMax), undefined],
  ["no key", [], "invalid_request"],
  ["an empty key", ["k", ""], "invalid_request"],
  ["a system key", ["k", "\u0000k"], "invalid_request"],
  ["an unpaired surrogate", ["\uD800"], "invalid_request"],
  ["a long key", ["k".repeat(limits.keyBytesMax + 1)], "key_too_large"],
  ["too many keys", keys(limits.batchItemsMax + 1), "batch_too_large"],
])("a read of %s: %s", (_name, asked, code) => {
  expect(codeOf(() => assertReadKeys(asked))).toBe(code);
});

test("too many keys are reported with their limit", () => {
  const error = refusalOf(() => assertReadKeys(keys(limits.batchItemsMax + 1)));
  expect(error?.details).toEqual({ size: limits.batchItemsMax + 1, max: limits.batchItemsMax });
});

test("a read returns up to 4 MiB of keys and values, counted in bytes", () => {
  const entry = (key: string, size: number): KeyValueEntry => {
    return { key, value: new Uint8Array(size), createRevision: 1, modRevision: 1, version: 1 };
  };
  const quarter = limits.scanPageBytesMax / 4 - 2;
  const whole = [undefined, ...["é", "ü", "ab", "cd"].map((key) => entry(key, quarter)), undefined];
  expect(refusalOf(() => assertReadEntries(whole))).toBeUndefined();
  const error = refusalOf(() => assertReadEntries([...whole, entry("é", 0)]));
  expect(error?.code).toBe("batch_too_large");
  expect(error?.details).toEqual({ size: limits.scanPageBytesMax + 2, max: limits.scanPageBytesMax });
});

test.each([
  [0, undefined],
  [1, undefined],
  [limits.leaseIdMax, undefined],
  [-1, "invalid_request"],
  [0.5, "invalid_request"],
  [limits.leaseIdMax + 1, "invalid_request"],
  [Number.NaN, "invalid_request"],
])("a list of leases after %s: %s", (after, code) => {
  expect(codeOf(() => assertLeasePosition(after))).toBe(code);
});
