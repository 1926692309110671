/** Bugs that test the pool of workers itself. */
import type { Canary } from "@aspenjs/canary";

export const CRASH: Canary = {
  name: "a simulation that crashes",
  file: "packages/simulation/src/run/simulate-run.ts",
  find: "  await compileHashFunctions();\n",
  replace: '  await compileHashFunctions();\n  if (options.seed === 1) throw new Error("crashed on purpose");\n',
};

export const UNSEEDED: Canary = {
  name: "an election timeout that does not depend on the seed",
  file: "packages/raft/src/core/raft.ts",
  find: "this.random.below(electionTicksMax - electionTicksMin + 1)",
  replace: "(Math.floor(performance.now() * 1_000) % (electionTicksMax - electionTicksMin + 1))",
};
