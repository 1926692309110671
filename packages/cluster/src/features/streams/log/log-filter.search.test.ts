import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { checkLogFilter } from "../../../../test/models/log-filter-model.ts";

test("no action makes the log filter reveal other keys, or leave out visible ones", async () => {
  await searchSeeds((seed) => checkLogFilter(seed, 1_000));
});
