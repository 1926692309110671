import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { checkLogStreams } from "../../../../test/models/log-stream-model.ts";

test("no history of compactions, lagging nodes and lost connections makes a log stream lose or repeat an entry", async () => {
  await searchSeeds((seed) => checkLogStreams({ seed, numRuns: 100 }));
});
