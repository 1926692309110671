/**
 * A restarted node does not know what it promised to a leader before. So it keeps the longest promise
 * that there is, even with changed settings (R13).
 */
import type { Membership, NodeId, StoredMembership, Term } from "@aspenjs/api";
import type { RaftConfig } from "../config.ts";

/** How long a node that starts with this term and membership keeps out of elections. */
export function restartPromiseTicks(config: RaftConfig, term: Term, latest: StoredMembership): number {
  if (!mayHavePromised(config.nodeId, term, latest)) return 0;
  const ticks = Math.ceil(config.promiseMsMax / config.tickMs);
  // Leaders of release 0.1.0 ask for no promise. They rely on voters that have leases and wait for an election timeout.
  return config.lease.kind === "enabled" ? Math.max(ticks, config.electionTicksMin) : ticks;
}

/** A node of term 0 has heard no leader. One that has been the only voter from the first membership on heard no other. */
function mayHavePromised(nodeId: NodeId, term: Term, { logId, membership }: StoredMembership): boolean {
  return term > 0 && (logId.index > 1 || !isOnlyVoter(membership, nodeId));
}

export function isOnlyVoter({ voters, outgoingVoters }: Membership, nodeId: NodeId): boolean {
  return voters.length === 1 && outgoingVoters.length === 0 && voters[0] === nodeId;
}
