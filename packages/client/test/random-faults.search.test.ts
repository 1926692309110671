import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { expectExactlyOnce, expectHonestOutcomes, runWithFaults } from "./random-faults.ts";

test("writes take effect exactly once under random faults, and errors say correctly what happened", async () => {
  await searchSeeds(async (seed) => {
    expectExactlyOnce(await runWithFaults(seed, { writes: 1_000, deadlineMs: 600_000, expiresSessions: false }));
    expectHonestOutcomes(await runWithFaults(seed, { writes: 1_000, deadlineMs: 120, expiresSessions: true }));
    const timeouts = { deadlineMs: 4_000, keepsConnections: true };
    expectHonestOutcomes(await runWithFaults(seed, { writes: 1_000, expiresSessions: true, ...timeouts }));
  });
});
