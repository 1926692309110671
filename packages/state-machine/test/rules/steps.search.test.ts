import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { stepsMatchModel } from "./random-steps.ts";

test("the steps of coordination match the reference model through flushes, restarts and snapshots", () =>
  searchSeeds((seed) => stepsMatchModel(seed, 3)));
