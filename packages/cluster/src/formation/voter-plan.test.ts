import { expect, test } from "vitest";
import { obstacleOf } from "./voter-plan.ts";

test.each([
  ["present", "another copy takes over the vote"],
  ["silent", "another copy takes over the vote"],
  ["away", undefined],
])("a voter that closes waits for a spare copy unless it is away: %s", (presence, obstacle) => {
  const voter = { nodeId: 1, isVoter: true, isCopy: true, presence: "present", announced: { phase: "leaving" } };
  const spare = { nodeId: 2, isVoter: false, isCopy: true, presence, announced: { phase: "complete" } };
  expect(obstacleOf(voter, [voter, spare], 0)).toBe(obstacle);
});
