/**
 * A voter promises a leader with a lease to keep out of elections for a while, and forgets that promise when it
 * restarts. So a restarted node waits for the longest possible promise, even if its settings have changed (R13).
 */
import type { Membership, NodeId, StoredMembership, Term } from "@aspenjs/ports";
import type { RaftConfig } from "../config.ts";

/** How long a node that starts with this term and membership keeps out of elections. */
export function restartPromiseTicks(config: RaftConfig, term: Term, latest: StoredMembership): number {
  if (!mayHavePromised(config.nodeId, term, latest)) return 0;
  return Math.ceil(config.promiseMsMax / config.tickMs);
}

/**
 * Whether this node may have promised a leader to keep out of elections. It has not if its term is 0, or if it has been
 * the only voter since the first membership, because it has then heard no other leader.
 */
function mayHavePromised(nodeId: NodeId, term: Term, { logId, membership }: StoredMembership): boolean {
  return term > 0 && (logId.index > 1 || !isOnlyVoter(membership, nodeId));
}

export function isOnlyVoter({ voters, outgoingVoters }: Membership, nodeId: NodeId): boolean {
  return voters.length === 1 && outgoingVoters.length === 0 && voters[0] === nodeId;
}
