import { limits as apiLimits } from "@aspenjs/kv";
import type { Membership, NodeId, NodeMetrics } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";

export interface PromotionOptions {
  /** A peer that responded within this time counts as healthy. */
  readonly healthyWithinMs: number;
  /** Whether to promote a learner even if it lags or does not respond. */
  readonly isForced: boolean;
}

/**
 * Checks whether a learner may become a voter now. Most of the new voters must be healthy in any case: otherwise the
 * cluster could not commit anything afterwards.
 * @throws AspenError `conflict`
 */
export function assertPromotable(
  metrics: NodeMetrics,
  next: Membership,
  learner: NodeId,
  { healthyWithinMs, isForced }: PromotionOptions,
): void {
  const peerOf = (nodeId: NodeId) => metrics.peers.find((peer) => peer.nodeId === nodeId);
  const isHealthy = (nodeId: NodeId): boolean =>
    nodeId === metrics.nodeId || (peerOf(nodeId)?.lastContactMs ?? Infinity) <= healthyWithinMs;
  const healthy = next.voters.filter(isHealthy).length;
  const needed = Math.floor(next.voters.length / 2) + 1;
  if (healthy < needed) {
    const message = `only ${healthy} of ${next.voters.length} voters would answer`;
    throw new AspenError("conflict", message, { retryable: true, details: { healthy, needed } });
  }
  if (isForced) return;
  const lag = metrics.lastLogId.index - (peerOf(learner)?.matchIndex ?? 0);
  const max = apiLimits.promotionLagEntriesMax;
  if (lag > max) {
    const message = `node ${learner} is ${lag} entries behind`;
    throw new AspenError("conflict", message, { retryable: true, details: { lag, max } });
  }
  if (!isHealthy(learner)) {
    throw new AspenError("conflict", `node ${learner} has not answered recently`, { retryable: true });
  }
}
