import { describe, expect, test } from "vitest";
import { runScenario } from "../src/scenario/run-scenario.ts";
import { createSimulate } from "../src/testing/create-simulate.ts";
import { scenarios } from "./scenarios.ts";

const simulate = createSimulate({ describe, test });

for (const [name, options, scenario] of scenarios) simulate(name, { seeds: 2, ...options }, scenario);

/** With this seed, the deadline of a get cut its last attempt short, and the get failed with the wrong code. */
const REGRESSION_SEED = 1_974_076_852;

test.for(scenarios)("%s, with a seed that has found a fault", async ([, options, scenario]) => {
  expect((await runScenario(REGRESSION_SEED, scenario, options)).violation).toBeUndefined();
});
