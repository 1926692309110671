import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { checkWatchHub } from "../../../../test/models/watch-model.ts";

test("no history of writes, snapshots and stalled watchers makes the watch hub lose or repeat a revision", async () => {
  await searchSeeds((seed) => checkWatchHub({ seed, numRuns: 500 }));
});
