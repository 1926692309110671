import { expect, test } from "vitest";
import { COVERING_SEEDS_MIN, Tally } from "../src/tally.ts";

test("an event that never happens is missed only after enough seeds", () => {
  const tally = new Tally();
  for (let seed = 1; seed < COVERING_SEEDS_MIN; seed += 1) tally.add({ never: 0, rare: seed === 7 ? 3 : 0 });
  expect(tally.missed).toEqual([]);
  tally.add({ never: 0, rare: 0 });
  expect(tally.missed).toEqual(["never"]);
});
