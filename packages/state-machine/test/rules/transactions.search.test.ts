import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { backendsMatchModel } from "./random-transactions.ts";

test("random transactions give the results and the state of the reference model", () =>
  searchSeeds((seed) => backendsMatchModel(seed, 5)));
