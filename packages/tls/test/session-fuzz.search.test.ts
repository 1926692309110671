import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { SESSION_PROPERTIES } from "./session-input.ts";

test("a session does not throw, has bounded memory and ends without timers left, for any input", async () => {
  await searchSeeds(async (seed) => {
    for (const check of Object.values(SESSION_PROPERTIES)) await check({ seed, numRuns: 400 });
  });
});
