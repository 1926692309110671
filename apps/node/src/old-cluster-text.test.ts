import { expect, test } from "vitest";
import { oldClusterText } from "./old-cluster-text.ts";

test.each([
  [[1], [], "needs no recovery"],
  [[1], [1, 2], "as soon as 2 of the former and 1 of the latter run"],
  [[1, 2, 3], [], "as soon as 2 of them run"],
  [[2], [], "This node is not a voter"],
  [[], [], "the new one would be empty"],
])("the preview for the voters %j and the outgoing voters %j", (voters, outgoingVoters, text) => {
  const membership = { voters, outgoingVoters, learners: [], nodes: [] };
  expect(oldClusterText({ nodeId: 1, clusterId: "c", membership })).toContain(text);
});
