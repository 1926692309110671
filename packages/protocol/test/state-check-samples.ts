export const STATE_CHECK = { nodeId: 2, damage: "no", damagedBlobs: 3, repairedBlobs: 1 };

export const STATE_DETAILS = {
  nodeId: 2,
  matchedComparisons: 3,
  failedComparisons: 1,
  stateRepairs: 1,
  disputedWith: [4],
  lostValues: 1,
  lostKeys: ["a"],
  space: undefined,
};
