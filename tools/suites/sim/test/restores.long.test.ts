import { expect, test } from "vitest";
import { simulateRestores } from "../src/simulations/deploys/restores/simulate-restores.ts";

test.each([
  ["lose the restorer when others know its cluster", "list", 2],
  ["lose the restorer when others follow it", "one name", 2],
  ["keep empty disks that know earlier clusters", "discovery", 1],
  ["let another environment wait while the service is down", "list", 1],
  ["run another environment at the destination", "one name", 1],
  ["lose all disks during a rotation", "list", 1],
  ["lose all disks after a rotation", "discovery", 1],
  ["restore from a destination that forbids removals", "list", 1],
  ["close the instances one by one", "list", 1],
  ["crash long after a full backup", "one name", 1],
  ["run only for moments", "discovery", 3],
  ["lock the bucket", "list", 2],
  ["let an outage outlast the history", "one name", 1],
  ["stop right after an outage that has outlasted the history", "list", 1],
  ["run for a moment after a night", "discovery", 1],
  ["damage a file of changes", "list", 1],
  ["go back to copies of the volumes", "one name", 1],
  ["cut the leader off from the others", "discovery", 1],
  ["cut all instances off from each other", "list", 1],
  ["replace a cluster that cannot reach the destination", "one name", 2],
  ["bring the old cluster back", "discovery", 2],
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
  [
    12,
    "a leader stopped before the full backup that a gap needed, because its sign of life had just failed",
    { peers: "list", steps: ["stop right after an outage that has outlasted the history"] },
  ],
  [
    2005,
    "a follower that had found a successor accepted a write to a document before the leader's mark",
    { peers: "discovery", steps: ["bring the old cluster back"] },
  ],
  [
    4005,
    "a survivor ended its file between a large value that it lacked and the write that replaced it",
    { peers: "discovery", steps: ["start a second group beside the cluster", "leave one survivor"] },
  ],
  [
    5012,
    "a leader whose clock was behind backed up an entry of a document that it held back, without its large value",
    { peers: "discovery", steps: ["lose all disks after a clean stop", "let faults come and go"] },
  ],
] as const)("restores, seed %i: %s", async (seed, _fault, script) => {
  expect((await simulateRestores(seed, undefined, script)).violation).toBeUndefined();
});

test("restores, seed 6035: the checker allows a write that is in flight while writes are resumed", async () => {
  expect((await simulateRestores(6035)).violation).toBeUndefined();
});
