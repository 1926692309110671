import {
  findNodeRecord,
  isJoint,
  isMember,
  memberIds,
  type Membership,
  type NodeId,
  type NodeRecord,
} from "@aspenjs/ports";
import { assertMembership, compareNodeIds, membershipProblem, nodeLimits } from "@aspenjs/ports/internal";
import type { MembershipTarget, Token } from "../event.ts";
import type { Raft } from "../raft.ts";
import { createProgress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";

/** The most nodes of a membership that the log and the messages can hold, including the outgoing voters. */
export const MEMBERS_MAX = 2 * nodeLimits.peersMax;

/**
 * Starts a change to any other membership. Voters change through a joint phase (section 4.3), learners at once. Only one
 * change is under way at a time (R7). None starts before this term has committed an entry: otherwise two leaders of
 * different terms could each count a quorum of their own (Ongaro's correction of 2015; R8).
 */
export function changeMembership(raft: Raft, leader: Leader, token: Token, target: MembershipTarget): void {
  const present = raft.memberships.effective;
  if (leader.transfer !== undefined) {
    return raft.refuse(token, "transferring", "leadership is being handed over");
  }
  if (raft.committed < leader.termStart) {
    return raft.refuse(token, "change_in_progress", "this leader has not committed anything yet");
  }
  if (present.logId.index > raft.committed || isJoint(present.membership)) {
    return raft.refuse(token, "change_in_progress", "an earlier change is not finished");
  }
  const next = nextMembership(present.membership, target);
  const isTooLarge = next.nodes.length > MEMBERS_MAX;
  const problem = isTooLarge ? `the old and new members are at most ${MEMBERS_MAX} nodes` : membershipProblem(next);
  if (problem !== undefined) return raft.refuse(token, "invalid_membership", problem);
  const logId = raft.append({ kind: "membership", membership: next });
  trackMembers(raft, leader);
  raft.emit({ kind: "proposed", token, logId });
}

/** The first step from `present` towards `target`: joint when the voters differ, otherwise the target itself. */
function nextMembership(present: Membership, target: MembershipTarget): Membership {
  const voters = [...target.voters].sort(compareNodeIds);
  const learners = [...target.learners].sort(compareNodeIds);
  const isSameVoters = voters.length === present.voters.length && voters.every((id) => present.voters.includes(id));
  const outgoingVoters = isSameVoters ? [] : present.voters;
  const records = [...target.nodes, ...present.nodes];
  return withRecords({ voters, outgoingVoters, learners, nodes: [] }, records);
}

/** Ends a joint membership once it is committed, by appending the membership without the outgoing voters. */
export function leaveJoint(raft: Raft, leader: Leader): void {
  const { voters, learners, nodes } = raft.membership;
  const next = withRecords({ voters, outgoingVoters: [], learners, nodes: [] }, nodes);
  assertMembership(next);
  raft.append({ kind: "membership", membership: next });
  trackMembers(raft, leader);
}

/**
 * Starts replication to new members, and marks removed ones. Those still get entries until their removal is committed.
 */
export function trackMembers(raft: Raft, leader: Leader): void {
  for (const nodeId of memberIds(raft.membership)) {
    if (nodeId === raft.nodeId) continue;
    const known = leader.progress.get(nodeId);
    if (known === undefined) {
      leader.progress.set(nodeId, createProgress(raft.log.last.index + 1, raft.now, leader.sequence, leader.round));
    } else {
      known.removedAt = undefined;
      known.forgetTick = undefined;
    }
  }
  for (const [nodeId, progress] of leader.progress) {
    if (!isMember(raft.membership, nodeId)) progress.removedAt ??= raft.memberships.effective.logId.index;
  }
}

/**
 * Stops replicating to removed nodes. A removed node gets entries until it has the one that removes it, and is then
 * told that this entry is committed. Otherwise it would campaign in vain. After an election timeout the leader stops
 * trying.
 */
export function forgetRemovedMembers(raft: Raft, leader: Leader): void {
  for (const [nodeId, progress] of leader.progress) {
    if (progress.removedAt === undefined || progress.removedAt > raft.committed) continue;
    if (progress.matchIndex >= progress.removedAt) {
      const committed = Math.min(progress.matchIndex, raft.committed);
      // This last heartbeat asks for no lease promise, because a removed node counts for no quorum.
      raft.send(nodeId, { kind: "heartbeatRequest", term: raft.term, committed, round: leader.round });
      leader.progress.delete(nodeId);
      continue;
    }
    progress.forgetTick ??= raft.now + raft.config.electionTicksMax;
    if (raft.now >= progress.forgetTick) leader.progress.delete(nodeId);
  }
}

function withRecords(membership: Membership, records: readonly NodeRecord[]): Membership {
  const nodes = memberIds(membership)
    .map((nodeId: NodeId) => findNodeRecord({ ...membership, nodes: records }, nodeId))
    .filter((record) => record !== undefined);
  return { ...membership, nodes };
}
