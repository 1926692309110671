import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { checkVisibleKeys } from "../../../test/models/visible-keys-model.ts";

test("no prefixes and ranges make a hidden key visible, or hide a visible one", async () => {
  await searchSeeds((seed) => checkVisibleKeys({ seed, numRuns: 1_000 }));
});
