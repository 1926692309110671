/** What a change of the voters means for the failures that a cluster survives. */
import type { NodeId } from "@aspenjs/ports";
import { isFresh, labelOf, type ClusterView } from "../state/cluster-view.ts";

export interface QuorumReview {
  readonly text: string;
  /** Whether writes would continue if one more voter stopped. */
  readonly isSafe: boolean;
}

/**
 * Describes how many failures the cluster would survive with these voters. `joining` is the node that is being
 * promoted. It counts as reachable, because only a node that has caught up is promoted.
 */
export function reviewQuorum(
  cluster: ClusterView,
  voters: readonly NodeId[],
  joining: NodeId | undefined,
  nowMs: number,
): QuorumReview {
  const answering = voters.filter((nodeId) => {
    if (nodeId === joining) return true;
    const reading = cluster.nodes.find(({ member }) => member.nodeId === nodeId)?.reading;
    return reading !== undefined && isFresh(reading, nowMs);
  }).length;
  const needed = Math.floor(voters.length / 2) + 1;
  const spare = answering - needed;
  const names = voters.map((nodeId) => labelOf(cluster, nodeId)).join(", ");
  const afterwards = `Afterwards ${voters.length === 1 ? `node ${names} votes` : `nodes ${names} vote`}`;
  return { text: `${afterwards}${consequence()}`, isSafe: spare > 0 };

  function consequence(): string {
    if (spare < 0) {
      return `. Only ${answering} of them answer the dashboard, and ${needed} are needed: unless more run, the cluster would stop!`;
    }
    if (spare === 0) return ", and writes fail if one of those that answer stops.";
    return `, and writes continue if ${spare} of them ${spare === 1 ? "stops" : "stop"}.`;
  }
}
