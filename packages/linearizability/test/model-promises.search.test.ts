import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { promiseChecks } from "./model-promises.ts";
import { forEachModel } from "./objects/model-cases.ts";

test("every model keeps its promises", async () => {
  const rounds: ((seed: number) => Promise<void>)[] = [];
  forEachModel((_name, modelCase) => {
    for (const [, check] of promiseChecks) rounds.push((seed) => check(modelCase, { seed, count: 500 }));
  });
  await searchSeeds(async (seed) => {
    for (const round of rounds) await round(seed);
  });
});
