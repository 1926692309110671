import { expect, test } from "vitest";
import { formatStamp, stampOf } from "./stamp.ts";

test.each([
  [{ dueMs: 0, revision: 0, position: 0 }, "0000000000000000000000"],
  [{ dueMs: 35, revision: 36, position: 999 }, "00000000z00000000010rr"],
  [{ dueMs: 35, revision: Number.MAX_SAFE_INTEGER, position: 1 }, "00000000z2gosa7pa2gv01"],
  [{ dueMs: 36 ** 9 - 1, revision: Number.MAX_SAFE_INTEGER, position: 36 }, "zzzzzzzzz2gosa7pa2gv10"],
])("%j is stored as %s", (stamp, text) => {
  expect([formatStamp(stamp), stampOf(`line/${text}`)]).toEqual([text, stamp]);
});

test("a key has no stamp unless it ends with 22 digits of base 36", () => {
  const keys = ["0".repeat(21), ...Array.from("/:`{A", (other) => `${"0".repeat(15)}${other}${"0".repeat(6)}`)];
  expect(keys.filter((key) => stampOf(key) !== undefined)).toEqual([]);
});
