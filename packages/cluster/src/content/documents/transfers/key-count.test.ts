import { expect, test } from "vitest";
import { KeyCount } from "./key-count.ts";

test("counts any number of keys in bounded memory, exactly while they are few", () => {
  const count = new KeyCount(4_000);
  const note = (total: number, isMember: boolean): void => {
    for (let number = 0; number < total; number += 1) count.note(`key/${number}`, isMember);
  };
  note(4_000, true);
  note(4_000, true);
  note(1_000, false);
  expect(count.count).toBe(3_000);
  note(40_000, true);
  expect(Math.abs(count.count - 40_000)).toBeLessThan(2_000);
  note(20_000, false);
  expect(Math.abs(count.count - 20_000)).toBeLessThan(2_000);
  note(40_000, false);
  expect(count.count).toBe(0);
});
