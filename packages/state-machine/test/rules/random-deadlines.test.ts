import { expect, test } from "vitest";
import { deadlinesMatchModel } from "./random-deadlines.ts";

test.each([1, 2])("scans, counts and queries of many keys with deadlines match the model (seed %i)", async (seed) => {
  expect(await deadlinesMatchModel(seed)).toBeGreaterThan(0);
});
