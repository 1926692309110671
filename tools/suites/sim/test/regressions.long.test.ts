import { drawRunOptions, simulateRun, type RunChoices } from "@aspenjs/simulation";
import { expect, test } from "vitest";
import { simulateCoordination } from "../src/simulations/coordination/simulate-coordination.ts";
import { simulateDeploys, simulateDiscovery } from "../src/simulations/deploys/simulate-deploys.ts";

interface Regression {
  readonly seed: number;
  readonly bug: string;
  readonly choices?: RunChoices;
}

/**
 * Seeds that have found a bug. After a change of how options are drawn a seed gives another run, and may not find its
 * bug any more.
 */
const REGRESSIONS: readonly Regression[] = [
  { seed: 945, bug: "a node ignored the leader, because it had seen it leave the cluster earlier" },
  { seed: 1_030, bug: "a new leader that had applied few entries never caught up with log time" },
  { seed: 1_200, bug: "a checker rejected a stale read of an entry that only a dead node had applied" },
  { seed: 1_545, bug: "checking tickets while the state disk failed ended the process with an exception" },
  { seed: 78_000_105, bug: "calls that were still open at the end of a run were missing in the history" },
  { seed: 80_700_028, bug: "a history with many unanswered calls was not decided within the step limit" },
  {
    seed: 7_042,
    bug: "the only node of a cluster died after applying an entry that no checker knew",
    choices: { nodeCount: 1 },
  },
];

test.each(REGRESSIONS)("seed $seed: $bug", async ({ seed, choices }) => {
  const { violation } = await simulateRun(drawRunOptions(seed, { everydayMs: 0, ...choices }));
  expect(violation).toBeUndefined();
});

test.each([
  [61, "a dead member does not delay the large value of a document"],
  [68, "a voter that answered a new leader late does not count time twice"],
  [167, "downtime counts although the new leader has compacted its first entry"],
  [277, "voters that close together keep trying while their connections break"],
  [508, "the deletion of a blob succeeds although its request is repeated"],
  [1082, "a ticket that is made right after all copies have moved has their new addresses"],
  [1_292_041_693, "no key expires early although the clocks were less than 50 ms apart before they were aligned"],
  [73001, "an outage counted the round trip that the measurement of a suspend had lost"],
])("deploys, seed %i: %s", async (seed) => {
  expect((await simulateDeploys(seed)).violation).toBeUndefined();
});

test("discovery, seed 84: a clone is refused although its original has moved", async () => {
  expect((await simulateDiscovery(84)).violation).toBeUndefined();
});

test.each([
  [84, "an aborted call made a client avoid the leader"],
  [206, "a registration's update under a lost lease arrived after a later one"],
  [374, "a registration's update under a lost lease arrived after a later one"],
  [1_322_586_609, "a worker took back a job that another worker had claimed and lost"],
  [1_330_000_026, "a worker's estimate of the log time went back, so a newer kept job was deleted first"],
])("coordination, seed %i: %s", async (seed) => {
  expect((await simulateCoordination(seed)).violation).toBeUndefined();
});
