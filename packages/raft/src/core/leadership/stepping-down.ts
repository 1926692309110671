import type { NodeId, Term } from "@aspenjs/ports";
import type { Raft } from "../raft.ts";
import type { Follower, Role } from "../roles/role.ts";

/**
 * Becomes a follower of `term`, with or without a known leader. The state of the old role ends here: waiting reads are
 * refused, a transfer is over, and a leader that steps down sends nothing more (R11).
 */
export function becomeFollower(raft: Raft, term: Term, leader: NodeId | undefined): Follower {
  if (term > raft.term) raft.setHardState(term, undefined);
  const before = raft.role;
  const electionTicks = raft.drawElectionTicks();
  const follower: Follower = {
    kind: "follower",
    leader,
    electionTicks,
    electionTick: raft.now + electionTicks,
    reads: new Map(),
  };
  raft.role = follower;
  refuseWaitingReads(raft, before);
  raft.emit({ kind: "roleChanged", role: "follower", term: raft.term, leader });
  return follower;
}

/** Refuses the reads that were waiting in a role which this node has just left. */
export function refuseWaitingReads(raft: Raft, role: Role): void {
  switch (role.kind) {
    case "leader":
      for (const { origin } of role.reads) {
        if (origin.kind === "local") {
          raft.refuse(origin.token, "interrupted", "the leader stepped down");
        } else {
          const { from, requestId } = origin;
          raft.sendOnceTermIsDurable(from, {
            kind: "readIndexResponse",
            term: raft.term,
            requestId,
            readIndex: undefined,
          });
        }
      }
      return;
    case "follower":
      for (const read of role.reads.values()) raft.refuse(read.token, "interrupted", "the leader changed");
      return;
    case "preCandidate":
    case "candidate":
      return;
  }
}

/**
 * Handles any message from the leader of this term: the node follows that leader, and restarts its election timeout.
 */
export function followLeader(raft: Raft, leader: NodeId): Follower {
  const role = raft.role;
  const follower = role.kind === "follower" && role.leader === leader ? role : becomeFollower(raft, raft.term, leader);
  raft.contactTick = raft.now;
  raft.failover = undefined;
  if (raft.standingBack !== undefined) raft.standingBack.leaderlessSinceTick = undefined;
  follower.electionTick = raft.now + follower.electionTicks + raft.graceTicks;
  return follower;
}
