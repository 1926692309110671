import { expect, test } from "vitest";
import { metOverdue } from "../src/simulations/expiry/check-calls.ts";
import { CIRCUMSTANCES } from "../src/simulations/expiry/expiry-load.ts";
import { simulateExpiry } from "../src/simulations/expiry/simulate-expiry.ts";
import { findRun } from "../../../../packages/simulation/test/find-run.ts";

test("KDK1, KDK3: no call sees an overdue key, none goes early, and a seed repeats exactly", async () => {
  const wanted = [CIRCUMSTANCES.backlog, CIRCUMSTANCES.follower, CIRCUMSTANCES.election].map(metOverdue);
  const { seed, report } = await findRun(simulateExpiry, ({ counts }) =>
    wanted.every((name) => (counts[name] ?? 0) > 0),
  );
  expect(await simulateExpiry(seed)).toEqual(report);
});

test.for([67, 90, 166])(
  "seed %i, in which other writes brought an overdue key into the reach of a write",
  async (seed) => {
    const { violation } = await simulateExpiry(seed);
    expect(violation).toBeUndefined();
  },
);
