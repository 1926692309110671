import { expect, test } from "vitest";
import { simulateRestores } from "../src/deploys/restores/simulate-restores.ts";

test.each([
  ["lose the restorer when others know its cluster", "list", 2],
  ["lose the restorer when others follow it", "one name", 2],
  ["keep empty disks that know earlier clusters", "discovery", 1],
  ["restore from a destination that forbids removals", "list", 1],
] as const)("the service returns without a command: %s", async (step, peers, restoreCount) => {
  const { violation, counts } = await simulateRestores(1, undefined, { peers, steps: [step] });
  expect([violation, counts["restores"]]).toEqual([undefined, restoreCount]);
});

test.each([
  [226, "a claim that could not be removed hid the damage of a backup"],
  [340, "a peer that was storing the cluster id was taken for a node of another cluster"],
])("restores, seed %i: %s", async (seed) => {
  expect((await simulateRestores(seed)).violation).toBeUndefined();
});
