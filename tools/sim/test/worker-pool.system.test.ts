import type { Canary } from "@aspenjs/canary";
import { expect, test } from "vitest";
import { collectResults, simulateSeeds } from "../src/worker-pool.ts";

const CHOICES = { chaosMs: 500, everydayMs: 0, nodeCount: 1, clientCount: 1, faults: [] };

const CRASH: Canary = {
  name: "a simulation that crashes",
  file: "packages/simulation/src/run/simulate-run.ts",
  find: "  await compileHashFunctions();\n",
  replace: '  await compileHashFunctions();\n  if (options.seed === 1) throw new Error("crashed on purpose");\n',
};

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

const UNSEEDED: Canary = {
  name: "an election timeout that does not depend on the seed",
  file: "packages/raft/src/core/raft.ts",
  find: "this.random.below(electionTicksMax - electionTicksMin + 1)",
  replace: "(Math.floor(performance.now() * 1_000) % (electionTicksMax - electionTicksMin + 1))",
};

test("two runs of one seed that differ are a violation", async () => {
  const choices = { ...CHOICES, nodeCount: 3 };
  const [result] = await collectResults({ seeds: [3], choices, workerCount: 1, isTwice: true, canary: UNSEEDED });
  expect(result?.violation?.checker).toBe("determinism");
});

test("a worker that ends is an error", async () => {
  const running = collectResults({ seeds: [1], workerCount: 1, isTwice: false, nodePath: "/bin/false" });
  await expect(running).rejects.toThrow(/worker ended/);
});
