import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { runScenario } from "../src/scenario/run-scenario.ts";
import { scenarios } from "./scenarios.ts";

test("the scenarios hold with every seed", async () => {
  await searchSeeds(async (seed) => {
    for (const [name, options, scenario] of scenarios) {
      const { violation } = await runScenario(seed, scenario, options);
      if (violation !== undefined) throw new Error(`${name}: ${violation.checker}: ${violation.message}`);
    }
  });
});
