import { expect, test } from "vitest";
import { expectExactlyOnce, expectHonestOutcomes, FAULTS, runWithFaults, type FaultCounts } from "./random-faults.ts";

function expectEveryFault({ faults, crashes, leaderChanges, resets }: FaultCounts): void {
  for (const name of FAULTS) expect(faults[name], name).toBeGreaterThan(3);
  for (const count of [crashes, leaderChanges, resets]) expect(count).toBeGreaterThan(3);
}

test("2,000 writes take effect exactly once, and their callers get the results", async () => {
  const run = await runWithFaults(2, { writes: 2_000, deadlineMs: 600_000, expiresSessions: false });
  expectEveryFault(run.counts);
  expect(run.outcomes).toHaveLength(2_000);
  expectExactlyOnce(run);
  expect(run.cluster.log.sessionsOpened).toBeLessThanOrEqual(30);
});

test("with short deadlines and expired sessions, every error says correctly what happened", async () => {
  const run = await runWithFaults(9, { writes: 5_000, deadlineMs: 120, expiresSessions: true });
  expectEveryFault(run.counts);
  expect(run.counts.expiredSessions).toBeGreaterThan(3);
  const seen = expectHonestOutcomes(run);
  for (const [outcome, count] of Object.entries(seen)) expect(count, outcome).toBeGreaterThan(10);
});

test("the same seed gives the same run", async () => {
  const [first, second] = await Promise.all(
    [7, 7].map(async (seed) => {
      const options = { writes: 200, deadlineMs: 5_000, expiresSessions: true };
      const { cluster, outcomes } = await runWithFaults(seed, options);
      return JSON.stringify([cluster.clock.nowMs(), cluster.seen.length, [...cluster.log.setCounts], outcomes]);
    }),
  );
  expect(first).toBe(second);
});
