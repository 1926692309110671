import { expect, test } from "vitest";
import { simulateRestores } from "../src/deploys/restores/simulate-restores.ts";

test.each([
  ["lose the restorer when others know its cluster", "list", 2],
  ["lose the restorer when others follow it", "one name", 2],
  ["keep empty disks that know earlier clusters", "discovery", 1],
  ["let another environment wait while the service is down", "list", 1],
  ["run another environment at the destination", "one name", 1],
  ["lose all disks during a rotation", "list", 1],
  ["lose all disks after a rotation", "discovery", 1],
  ["restore from a destination that forbids removals", "list", 1],
] as const)("the service returns without a command: %s", async (step, peers, restoreCount) => {
  const { violation, counts } = await simulateRestores(1, undefined, { peers, steps: [step] });
  expect([violation, counts["restores"]]).toEqual([undefined, restoreCount]);
});

test.each([
  [
    226,
    "a claim that could not be removed hid the damage of a backup",
    { peers: "discovery", steps: ["damage backups", "restore from a destination that forbids removals"] },
  ],
  [
    340,
    "a peer that was storing the cluster id was taken for a node of another cluster",
    { peers: "discovery", steps: ["lose the restorer when others follow it", "set the wall clocks wrong"] },
  ],
])("restores, seed %i: %s", async (seed, _fault, script) => {
  expect((await simulateRestores(seed, undefined, script)).violation).toBeUndefined();
});
