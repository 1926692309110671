import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { killWriters } from "./programs/kill-writers.ts";

test("WK1, WK2: SIGKILL at any instant loses nothing that was acknowledged", async () => {
  let addedCount = 0;
  await searchSeeds(async (seed) => {
    addedCount += await killWriters(seed % 100_000, 10);
  });
  expect(addedCount).toBeGreaterThan(10);
});
