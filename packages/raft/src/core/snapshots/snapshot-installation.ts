import { isSameLogId, type LogId, type NodeId, type StoredMembership, type Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Token } from "../event.ts";
import { followLeader } from "../leadership/stepping-down.ts";
import type { Raft } from "../raft.ts";

/**
 * Decides whether to accept a snapshot, which a leader offers when its log no longer has the entries that this node
 * lacks.
 */
export function decideSnapshot(raft: Raft, from: NodeId, token: Token, term: Term, lastIncluded: LogId): void {
  const isLegitimate = term === raft.term && raft.role.kind !== "leader";
  if (isLegitimate) followLeader(raft, from);
  const isWanted = isLegitimate && lastIncluded.index > raft.committed;
  // A deposed leader gets 0, so that it cannot count this node's entries as replicas of its own (R4).
  const matched = isLegitimate ? Math.min(raft.committed, raft.durable) : 0;
  raft.emit({ kind: "decideSnapshot", token, term: raft.term, isWanted, matched });
}

/**
 * Updates the core after the state machine has installed a snapshot. If the log has the snapshot's last entry, the
 * entries after it stay (dissertation section 5.1). Otherwise the log contradicts what is committed, and is discarded
 * entirely.
 */
export function onSnapshotInstalled(raft: Raft, lastIncluded: LogId, membership: StoredMembership): void {
  if (lastIncluded.index <= raft.applied) return;
  const isWhole = !raft.log.has(lastIncluded);
  if (isWhole) {
    assert(raft.committed < lastIncluded.index, "a snapshot never contradicts what is committed (R3)");
    raft.writes.reset(lastIncluded);
  }
  // Entries up to the snapshot's end count as durable even if the log has not written them, because the snapshot has
  // them.
  raft.durable = isWhole ? lastIncluded.index : Math.max(raft.durable, lastIncluded.index);
  const before = raft.memberships.effective;
  const committedBefore = raft.memberships.at(raft.committed);
  raft.memberships.restore(membership, lastIncluded, isWhole);
  const { effective } = raft.memberships;
  if (!isSameLogId(before.logId, effective.logId)) raft.emit({ kind: "membershipChanged", membership: effective });
  if (membership.logId.index > committedBefore.logId.index) raft.emit({ kind: "membershipCommitted", membership });
  raft.committed = Math.max(raft.committed, lastIncluded.index);
  raft.writes.noteCommitted(raft.committed);
  raft.applied = lastIncluded.index;
  raft.applying = Math.max(raft.applying, lastIncluded.index);
  raft.stateDurable = lastIncluded.index;
}
