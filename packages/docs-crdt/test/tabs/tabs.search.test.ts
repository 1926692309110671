import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { runDocumentHistory, runRowHistory } from "./tab-histories.ts";

test("DI1, DI2, DI3, DI5: tabs share a store correctly in new histories too", async () => {
  await searchSeeds(async (seed) => {
    await runRowHistory(seed);
    await runDocumentHistory(seed);
  });
});
