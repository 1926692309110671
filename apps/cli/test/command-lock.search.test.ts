import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { raceForLock } from "./lock-rivals.ts";

test("IL1, IL2: of any number of processes that start one cluster, one succeeds", async () => {
  await searchSeeds(async (seed) => {
    const rivalCount = 2 + (seed % 6);
    const conflicts = Array.from({ length: rivalCount - 1 }, () => "conflict");
    expect(await raceForLock(rivalCount)).toEqual([...conflicts, "locked"]);
  });
});
