import { test } from "vitest";
import { executeRandomRun } from "./clusters/random-run.ts";

/** Each of these seeds fails when the fault, which the core once had, is put back. */
const REGRESSIONS: readonly (readonly [seed: number, fault: string])[] = [
  [3, "a leader that compacts its term's first entry breaks an assertion"],
  [5, "a pre-vote answer of an earlier term is dropped, and a majority elects no leader"],
  [8, "leaving a joint membership does not count anew what the new quorum holds"],
  [62, "a leader outside its own uncommitted membership cannot campaign, and no other node can win"],
  [133, "an overtaken refusal is taken for a lost disk"],
  [174, "a removed follower that received a snapshot is forgotten at a tick that is not due"],
  [176, "a deposed leader commits its own entries when a follower of its successor refuses a snapshot"],
  [220, "a purge in the step of a proposal leaves entries that cannot be read"],
  [1065153807, "after a restart, the term of an installed snapshot is written at a tick that is not due"],
];
const SEED_COUNT = 50;

test(`random runs of seeds 1 to ${SEED_COUNT} keep R1 to R4, R6, R9, R10 and R13, and serve again after healing`, () => {
  for (let seed = 1; seed <= SEED_COUNT; seed += 1) executeRandomRun(seed);
});

test.each(REGRESSIONS)("seed %i, which once found: %s", (seed) => executeRandomRun(seed));

test("a new node that crashes before its first answer has left has promised nothing, and may vote at once", () => {
  executeRandomRun(1551294480);
});
