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

export const NODE_SUMMARY = {
  nodeId: 2,
  hostName: "a",
  peerHosts: [{ nodeId: 3, hostName: "b" }],
  waitingFor: undefined,
  clientCount: 4,
  keyCount: 5,
  dataBytes: 6,
  memoryBytes: undefined,
  readDurations: { count: 2, sumMs: 7, buckets: [{ upToMs: 0.1, count: 1 }] },
  writeDurations: { count: 0, sumMs: 0, buckets: [] },
};
export const NODE_SUMMARY_BYTES = "8c01183e0261618182036162f6040506f6830207818218640183000080";
