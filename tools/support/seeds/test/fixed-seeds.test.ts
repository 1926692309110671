import * as fc from "fast-check";
import { expect, test } from "vitest";
import { searchMs, searchSeed } from "../src/search.ts";

test("fast-check draws its values from the seed of the run", async () => {
  expect(await fc.sample(fc.nat(), { numRuns: 5 })).toEqual(
    await fc.sample(fc.nat(), { numRuns: 5, seed: searchSeed }),
  );
});

test("the seed is fixed and a search has no time, except in the search tier", ({ task }) => {
  const isFixed = searchSeed === 1 && searchMs === 0;
  expect(isFixed || task.file.projectName === "search").toBe(true);
});
