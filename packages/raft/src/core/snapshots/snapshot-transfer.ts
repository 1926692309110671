import type { LogIndex, NodeId } from "@aspenjs/ports";
import type { SnapshotTransferId } from "../event.ts";
import { continueTransfer } from "../leadership/transfer.ts";
import { forgetRemovedMembers } from "../membership/membership-change.ts";
import type { Raft } from "../raft.ts";
import { advanceCommit } from "../replication/commit.ts";
import { advanceMatch, startProbe, type Progress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";

/**
 * Notes where a snapshot that is being sent ends. The log then keeps the entries after it, which the follower needs
 * next.
 */
export function onSnapshotSending(
  leader: Leader,
  to: NodeId,
  transfer: SnapshotTransferId,
  lastIncluded: LogIndex,
): void {
  const flow = leader.progress.get(to)?.flow;
  if (flow?.kind === "snapshot" && flow.transfer === transfer) flow.lastIncluded = lastIncluded;
}

/**
 * Handles the end of a snapshot transfer. `matched` is the follower's last index now, or `undefined` if the transfer
 * failed.
 */
export function onSnapshotSent(
  raft: Raft,
  leader: Leader,
  to: NodeId,
  transfer: SnapshotTransferId,
  matched: LogIndex | undefined,
): void {
  const progress = leader.progress.get(to);
  if (progress === undefined || !isReceiving(progress, transfer)) return;
  // The follower reports what it has committed, perhaps under a later leader. Its log is known to equal this one only
  // up to this leader's own commit index (R4).
  if (matched !== undefined) advanceMatch(progress, Math.min(matched, raft.committed), raft.now);
  // After a failure, replication waits until the follower answers a heartbeat, so that no snapshot is sent to a dead
  // node.
  startProbe(progress, raft.now, matched === undefined);
  advanceCommit(raft, leader);
  forgetRemovedMembers(raft, leader);
  if (raft.role === leader) continueTransfer(raft, leader);
}

/**
 * Whether a report is about the current transfer. It may be about an earlier member with this node id and another disk
 * (R9).
 */
function isReceiving({ flow }: Progress, transfer: SnapshotTransferId): boolean {
  return flow.kind === "snapshot" && flow.transfer === transfer;
}
