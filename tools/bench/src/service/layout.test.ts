import { expect, test } from "vitest";
import { disturbancesIn } from "./layout.ts";

test("the undisturbed load comes first, and the lost quorum last", () => {
  expect(disturbancesIn("follower", ["quorum", "burst"])).toEqual(["none", "burst", "quorum"]);
});

test("the comparison after a restart comes before the undisturbed load, whether or not it is chosen", () => {
  expect(disturbancesIn("follower", [], true)).toEqual(["comparison", "none"]);
  expect(disturbancesIn("follower", ["comparison"], false)).toEqual(["none"]);
});

test("one node gets no new instance, and loses no quorum", () => {
  expect(disturbancesIn("one-node", ["deploy", "quorum"])).toEqual(["none"]);
});
