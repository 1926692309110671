import { drawRunOptions } from "@aspenjs/simulation";
import { expect, test } from "vitest";
import { CANARIES } from "../src/canaries.ts";
import { PROFILES } from "../src/canary-profiles.ts";
import { seedsFor } from "../src/canary-search.ts";

test.each(Object.entries(PROFILES))("the profile of %s has its bug, and seeds that suit it", (name, profile) => {
  // Only the default run has options.
  expect(CANARIES.filter((canary) => canary.name === name).map(({ suite }) => suite)).toEqual([undefined]);
  const drawn = [...seedsFor(profile, 1, 2)].map((seed) => drawRunOptions(seed, profile.choices));
  expect(drawn.map(profile.suits)).toEqual([true, true]);
});

test("without a profile, a search takes one seed after another", () => {
  expect([...seedsFor(undefined, 7, 3)]).toEqual([7, 8, 9]);
});
