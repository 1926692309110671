import type { LogIndex, NodeId } from "@aspenjs/api";
import type { SnapshotTransferId } from "../event.ts";
import { continueTransfer } from "../leadership/transfer.ts";
import { forgetRemovedMembers } from "../membership/membership-change.ts";
import type { Raft } from "../raft.ts";
import { advanceCommit } from "../replication/commit.ts";
import { advanceMatch, startProbe, type Progress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";

/** From now on the log keeps the entries after the snapshot, which the follower needs next. */
export function onSnapshotSending(
  leader: Leader,
  to: NodeId,
  transfer: SnapshotTransferId,
  lastIncluded: LogIndex,
): void {
  const flow = leader.progress.get(to)?.flow;
  if (flow?.kind === "snapshot" && flow.transfer === transfer) flow.lastIncluded = lastIncluded;
}

/** @param matched what the follower holds now; `undefined` when the transfer failed */
export function onSnapshotSent(
  raft: Raft,
  leader: Leader,
  to: NodeId,
  transfer: SnapshotTransferId,
  matched: LogIndex | undefined,
): void {
  const progress = leader.progress.get(to);
  if (progress === undefined || !isReceiving(progress, transfer)) return;
  // The follower reports what it has committed, perhaps under a later leader. Only committed entries are the same here (R4).
  if (matched !== undefined) advanceMatch(progress, Math.min(matched, raft.committed), raft.now);
  // After a failure the next heartbeat that the follower answers starts again: no transfer is tried to a dead follower.
  startProbe(progress, raft.now, matched === undefined);
  advanceCommit(raft, leader);
  forgetRemovedMembers(raft, leader);
  if (raft.role === leader) continueTransfer(raft, leader);
}

/** A report may be about an earlier member of this node id, which had another disk (R9). */
function isReceiving({ flow }: Progress, transfer: SnapshotTransferId): boolean {
  return flow.kind === "snapshot" && flow.transfer === transfer;
}
