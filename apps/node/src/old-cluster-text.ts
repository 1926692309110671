import type { RecoveryPreview } from "@aspenjs/data-directory/fs";
import { isJoint, isVoter, type NodeId } from "@aspenjs/ports";

/** Tells the operator, before a recovery, what the old cluster would need to work again without one. */
export function oldClusterText(
  preview: Pick<RecoveryPreview, "nodeId" | "clusterId" | "membership">,
  isDamaged = false,
): string {
  const { nodeId, clusterId, membership } = preview;
  const { voters, outgoingVoters } = membership;
  if (isDamaged && voters.every((voter) => voter === nodeId)) {
    return "Its files are damaged, and it keeps all that is readable.";
  }
  if (voters.length === 0) {
    return "It has never had the data of a cluster, so the new one would be empty: check that this is the right directory.";
  }
  if ([...voters, ...outgoingVoters].every((voter) => voter === nodeId)) {
    return `It is the only voter of its cluster ${clusterId} already, and needs no recovery: start it.`;
  }
  const needs = isJoint(membership)
    ? `was changing its voters from ${outgoingVoters.join(", ")} to ${voters.join(", ")}, and works as soon as ` +
      `${majorityOf(outgoingVoters)} of the former and ${majorityOf(voters)} of the latter run`
    : `has the voters ${voters.join(", ")}, and works as soon as ${majorityOf(voters)} of them run`;
  const role = isVoter(membership, nodeId) ? "" : " This node is not a voter, and may lack writes that each voter has.";
  return `Its cluster ${clusterId} ${needs}. Continue only if that is impossible.${role}`;
}

function majorityOf(voters: readonly NodeId[]): number {
  return Math.floor(voters.length / 2) + 1;
}
