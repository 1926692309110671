import { expect, test } from "vitest";
import { disturbancesIn } from "./layout.ts";

test("the undisturbed load comes first, and the lost quorum last", () => {
  expect(disturbancesIn("follower", ["quorum", "burst"])).toEqual(["none", "burst", "quorum"]);
});

test("one node loses no quorum", () => {
  expect(disturbancesIn("one-node", ["quorum"])).toEqual(["none"]);
});
