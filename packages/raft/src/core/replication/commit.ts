import { isJoint, isVoter, type LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { handOverAndStepDown } from "../leadership/transfer.ts";
import { forgetRemovedMembers, leaveJoint } from "../membership/membership-change.ts";
import { quorumValue } from "../membership/quorum.ts";
import type { Raft } from "../raft.ts";
import type { Leader } from "../roles/role.ts";

/**
 * Commits what a quorum holds durably, if it is of this term. An entry of an earlier term is never committed by
 * counting its replicas, only by a later entry of this term (section 5.4.2 of the paper, figure 8; R4). The leader
 * counts itself only for entries that are durable here, and only while it is a voter.
 */
export function advanceCommit(raft: Raft, leader: Leader): void {
  // This loops because leaving a joint membership changes the quorum, so that more entries may be committed at once.
  while (raft.role === leader) {
    const index = quorumMatchIndex(raft, leader);
    if (index <= raft.committed || raft.log.termAt(index) !== raft.term) return;
    commitTo(raft, index);
    afterLeaderCommit(raft, leader);
  }
}

/**
 * Whether the leader could commit or apply more entries, or continue a hand-over, once its own log is durable to its
 * end.
 */
export function canCommitMore(raft: Raft, leader: Leader): boolean {
  const isWaiting = leader.transfer !== undefined || raft.committed > raft.applying;
  return isWaiting || quorumMatchIndex(raft, leader, raft.log.last.index) > raft.committed;
}

export function quorumMatchIndex(raft: Raft, leader: Leader, ownIndex = raft.durable): LogIndex {
  return quorumValue(raft.membership, (nodeId) => {
    if (nodeId === raft.nodeId) return ownIndex;
    const progress = leader.progress.get(nodeId);
    return progress === undefined || progress.flow.kind === "lost" ? 0 : progress.matchIndex;
  });
}

/** Raises the commit index to `index`, in any role. */
export function commitTo(raft: Raft, index: LogIndex): void {
  if (index <= raft.committed) return;
  assert(index <= raft.log.last.index, "only entries of the log are committed (R2)");
  const before = raft.committed;
  raft.committed = index;
  raft.writes.noteCommitted(index);
  const stored = raft.memberships.at(index);
  if (stored.logId.index > before) raft.emit({ kind: "membershipCommitted", membership: stored });
  raft.memberships.commit(index);
}

/**
 * Continues a membership change after the leader has committed an entry: it leaves a joint membership, or steps down.
 */
function afterLeaderCommit(raft: Raft, leader: Leader): void {
  forgetRemovedMembers(raft, leader);
  const effective = raft.memberships.effective;
  if (effective.logId.index > raft.committed) return;
  if (isJoint(effective.membership)) {
    leaveJoint(raft, leader);
    return;
  }
  // A leader that removed itself steps down when it has committed that (section 4.2.2).
  if (!isVoter(effective.membership, raft.nodeId)) handOverAndStepDown(raft, leader);
}
