import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { deadlinesMatchModel } from "./random-deadlines.ts";

test("scans, counts and queries of many keys with deadlines match the model", () => searchSeeds(deadlinesMatchModel));
