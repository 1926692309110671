import { expect, test, vi } from "vitest";
import { hashOf } from "./key-hash.ts";

test("spreads similar keys evenly, and each process in another way", async () => {
  const keys = Array.from({ length: 65_536 }, (_, index) => `key/${index}`);
  const sizes = new Uint32Array(65_536);
  for (const key of keys) sizes[hashOf(key) & 0xffff] = (sizes[hashOf(key) & 0xffff] ?? 0) + 1;
  expect(Math.max(...sizes)).toBeLessThan(20);
  expect(new Set(["", "\u0000", "\u0000\u0000", "a", "a\u0000"].map(hashOf)).size).toBe(5);
  vi.resetModules();
  const other = await import("./key-hash.ts");
  expect(keys.filter((key) => other.hashOf(key) === hashOf(key)).length).toBeLessThan(3);
});

test("depends on the key alone, and tells keys with the same bytes apart", () => {
  const keys = ["ab", "\u6261", "a\u0000b\u0000", "abc", "é", "\ud800", "\ufffd"];
  const hashes = keys.map(hashOf);
  expect(new Set(hashes).size).toBe(keys.length);
  expect(keys.map((key) => (hashOf("z".repeat(2_000)), hashOf(key)))).toEqual(hashes);
});
