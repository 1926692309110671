import { expect, test } from "vitest";
import { simulateRestores } from "../src/simulations/deploys/restores/simulate-restores.ts";

test("instances that have lost their disks restore once, and a seed repeats exactly", async () => {
  const simulate = () =>
    simulateRestores(1, undefined, { peers: "one name", steps: ["lose all disks after a clean stop"] });
  const first = await simulate();
  expect([first.violation, first.counts["restores"]]).toEqual([undefined, 1]);
  expect(await simulate()).toEqual(first);
});
