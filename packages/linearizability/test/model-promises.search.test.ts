import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { promiseChecks } from "./model-promises.ts";
import { forEachModel } from "./objects/model-cases.ts";

test("every model keeps its promises", async () => {
  await searchSeeds((seed) => {
    forEachModel((_name, modelCase) => {
      for (const [, check] of promiseChecks) check(modelCase, { seed, count: 500 });
    });
  });
});
