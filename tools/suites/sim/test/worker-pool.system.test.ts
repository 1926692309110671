import { expect, test } from "vitest";
import { collectResults, simulateSeeds } from "../src/worker-pool.ts";
import { CRASH } from "./pool-canaries.ts";

const CHOICES = { chaosMs: 500, everydayMs: 0, nodeCount: 1, clientCount: 1, faults: [] };

test("a seed that crashes the simulation is reported with its stack, and the others are simulated", async () => {
  const simulated: number[] = [];
  const running = simulateSeeds({
    seeds: [1, 2],
    choices: CHOICES,
    workerCount: 1,
    isTwice: false,
    canary: CRASH,
    onResult: ({ seed }) => simulated.push(seed) > 0,
  });
  await expect(running).rejects.toThrow(
    /^seed 1 crashes the simulation: .*crashed on purpose\n\s+at simulateRun .*simulate-run\.ts/,
  );
  expect(simulated).toEqual([2]);
});

test("a worker that ends is an error", async () => {
  const running = collectResults({ seeds: [1], workerCount: 1, isTwice: false, nodePath: "/bin/false" });
  await expect(running).rejects.toThrow(/worker ended/);
});
