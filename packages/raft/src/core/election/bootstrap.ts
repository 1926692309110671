import type { Membership } from "@aspenjs/ports";
import { membershipProblem } from "@aspenjs/ports/internal";
import type { Token } from "../event.ts";
import type { Raft } from "../raft.ts";
import { startPreVote } from "./campaign.ts";

/**
 * Writes the first entry of a new cluster, at index 1 and term 0, before any election. Several nodes may do it: given the
 * same membership, they write the same entry.
 */
export function bootstrap(raft: Raft, token: Token, membership: Membership): void {
  if (raft.log.last.index > 0 || raft.term > 0) {
    return raft.refuse(token, "already_initialized", "this node belongs to a cluster already");
  }
  const problem = membershipProblem(membership);
  if (problem !== undefined) return raft.refuse(token, "invalid_membership", problem);
  if (!membership.voters.includes(raft.nodeId)) {
    return raft.refuse(token, "not_a_voter", "the first membership must have this node as a voter");
  }
  const logId = raft.append({ kind: "membership", membership });
  raft.emit({ kind: "proposed", token, logId });
  startPreVote(raft);
}
