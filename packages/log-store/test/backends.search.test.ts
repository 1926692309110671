import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { compareBackends } from "./backend-comparison.ts";

test("all backends give the same state, reads and hashes after the same calls", async () => {
  await searchSeeds(compareBackends);
});
