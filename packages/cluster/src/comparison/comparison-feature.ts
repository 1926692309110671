import type { Needs } from "../node/feature.ts";
import type { PeerHandlers } from "../peers/peer-service.ts";
import { StateComparison } from "./state-comparison.ts";

type ComparisonNeeds = Needs<"comparisonPoint" | "blobs" | "observation"> &
  Needs<"nodeId" | "raft" | "state" | "directory" | "peers" | "clock" | "random" | "logger">;

export function comparisonFeature(node: ComparisonNeeds) {
  const logger = node.logger.child({ part: "comparison" });
  const comparison = new StateComparison({ ...node, logger, onReplaced: () => node.blobs?.noteStateReplaced() });
  const peerHandlers = {
    requestComparison: async () => void (await comparison.begin()),
    expectComparison: ({ comparisonId }) => comparison.expect(comparisonId),
    getChecksum: ({ comparisonId }) => comparison.checksumOf(comparisonId),
  } satisfies Partial<PeerHandlers>;
  // A node without `observation` sends only what consensus and clients need.
  const start = (): void => node.observation && comparison.start();
  return { name: "state comparison", start, stop: () => comparison.stop(), peerHandlers, comparison };
}
