import { expect, test } from "vitest";
import { freeBytes } from "./free-bytes.ts";

test("a long array is freed, also behind the head of its frame", () => {
  const frame = new Uint8Array(65_540);
  freeBytes(frame.subarray(4));
  expect(frame.byteLength).toBe(0);
});

test("memory that others may use stays", () => {
  const slab = new Uint8Array(200_000);
  const pooled = Buffer.from("short");
  const shared = new Uint8Array(new SharedArrayBuffer(65_536));
  for (const bytes of [slab.subarray(0, 100_000), pooled, shared]) freeBytes(bytes);
  expect([slab.byteLength, pooled.toString(), shared.byteLength]).toEqual([200_000, "short", 65_536]);
});
