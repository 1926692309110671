import type { ComparisonMessage } from "../../core/network/peer-client.ts";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import type { Needs } from "../../foundation/feature.ts";
import { StateComparison } from "./state-comparison.ts";

type ComparisonNeeds = Needs<"comparisonPoint" | "observation"> &
  Needs<"nodeId" | "raft" | "state" | "directory" | "peers" | "clock" | "random" | "logger">;

/** @param onReplaced called when a repair has replaced the state of this node */
export function comparisonFeature(node: ComparisonNeeds, onReplaced: () => void) {
  const logger = node.logger.child({ part: "comparison" });
  const comparison = new StateComparison({ ...node, logger, onReplaced });
  const peerHandlers: PeerHandlers<ComparisonMessage["kind"]> = {
    requestComparison: () => comparison.begin(),
    expectComparison: ({ comparisonId }) => comparison.expect(comparisonId),
    getChecksum: ({ comparisonId }) => comparison.checksumOf(comparisonId),
  };
  // A node without `observation` starts no comparisons, so that it sends only what consensus and clients need.
  const start = (): void => node.observation && comparison.start();
  return { name: "state comparison", start, stop: () => comparison.stop(), peerHandlers, comparison };
}
