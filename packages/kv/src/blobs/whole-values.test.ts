import { expect, test } from "vitest";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import { withWholeValues } from "./whole-values.ts";

const MIB = 1_048_576;

function entry(key: string, byteLength: number): KeyValueEntry {
  const blob = { hash: key.repeat(64), byteLength };
  return { key, value: new Uint8Array(0), createRevision: 1, modRevision: 1, version: 1, blob };
}

test("large values are read into their entries, and others stay as they are", async () => {
  const { blob: _blob, ...small } = { ...entry("c", 0), value: Uint8Array.of(1) };
  const read = async ({ byteLength }: { readonly byteLength: number }) => new Uint8Array(byteLength).fill(7);
  const whole = await withWholeValues([entry("a", 3), undefined, entry("b", 5), small], read);
  expect(whole.map((found) => found?.value.byteLength)).toEqual([3, undefined, 5, 1]);
});

test("beyond the limit nothing is read, and the error names the key to stream", async () => {
  const read = () => Promise.reject(new Error("nothing is read"));
  const reading = withWholeValues([entry("a", 120 * MIB), entry("b", 137 * MIB)], read);
  await expect(reading).rejects.toMatchObject({
    code: "value_too_large",
    message: expect.stringContaining('Read key "b" with getStream'),
    details: { key: "b", size: 257 * MIB, max: 256 * MIB },
  });
  await expect(withWholeValues([entry("a", 1)], undefined)).rejects.toMatchObject({ code: "value_too_large" });
});
