import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { definitionChecks, naiveMapChecks } from "./agreement.ts";

test("verdicts on small histories agree with the definition and with a second implementation of the map", async () => {
  await searchSeeds(async (seed) => {
    for (const [, check] of [...definitionChecks, ...naiveMapChecks]) await check({ seed, count: 100 });
  });
});
