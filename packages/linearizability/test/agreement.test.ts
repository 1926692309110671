import { expect, test } from "vitest";
import { definitionChecks, naiveMapChecks } from "./agreement.ts";

const HISTORIES = { seed: 20_260, count: 200 };

test.each(definitionChecks)("agrees with the definition: %s", async (_name, check) => {
  const { linearizable, violation } = await check(HISTORIES);
  expect(Math.min(linearizable, violation)).toBeGreaterThan(HISTORIES.count / 20);
});

test.each(naiveMapChecks)("agrees with a second implementation of the map: %s", async (_name, check) => {
  const { linearizable, violation } = await check(HISTORIES);
  expect(Math.min(linearizable, violation)).toBeGreaterThan(HISTORIES.count / 5);
});
