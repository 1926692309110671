import { expect, test } from "vitest";
import { simulateScript, type DeployScript } from "../src/simulations/deploys/simulate-deploys.ts";
import { findRun } from "../../../../packages/simulation/test/find-run.ts";

test("copies that are all replaced lose nothing, and a seed repeats exactly", async () => {
  const script = { hasDiscovery: false, firstStart: "empty directories", steps: ["replace all, the old one first"] };
  const simulate = (seed: number) => simulateScript(script, seed);
  const { seed, report } = await findRun(simulate, ({ counts }) => (counts["batches of writes"] ?? 0) > 0);
  expect(report.counts["step: replace all, the old one first"]).toBe(1);
  expect(await simulate(seed)).toEqual(report);
});

test("two groups of copies without a list form one cluster, and a seed repeats exactly", async () => {
  const script: DeployScript = { hasDiscovery: true, firstStart: "two groups", steps: [] };
  const first = await simulateScript(script, 1);
  expect(first.violation).toBeUndefined();
  expect(first.counts["first start: two groups"]).toBe(1);
  expect(await simulateScript(script, 1)).toEqual(first);
});

test("a copy without a list is refused as a clone, although its original has moved since it joined", async () => {
  const steps = ["restart all at other addresses", "clone a member"];
  const { violation, counts } = await simulateScript({ hasDiscovery: true, firstStart: "empty directories", steps }, 1);
  expect(violation).toBeUndefined();
  expect(counts).toMatchObject({ "step: restart all at other addresses": 1, "step: clone a member": 1 });
});
