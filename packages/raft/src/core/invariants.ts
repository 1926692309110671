import { isJoint, isMember } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { quorumMatchIndex } from "./replication/commit.ts";
import type { Raft } from "./raft.ts";
import type { Leader } from "./roles/role.ts";

/**
 * The invariants of SPEC.md that one node can check, asserted after every step, in production too: they cost a few
 * comparisons. Those that concern several nodes (one leader per term, equal logs) are checked by simulations.
 */
export function assertRaft(raft: Raft): void {
  const { log } = raft;
  assert(log.purged.index <= raft.applied, "purged <= applied (R5)");
  assert(raft.applied <= raft.applying, "applied <= applying (R5)");
  assert(raft.applying <= raft.committed, "applying <= committed (R5)");
  assert(raft.applying <= raft.durable, "applying <= durable (R5)");
  assert(raft.committed <= log.last.index, "committed <= last (R2)");
  assert(raft.durable <= log.last.index, "durable <= last (R10)");
  assert(log.purged.index <= raft.stateDurable, "purged <= durable state (R5)");
  assert(raft.stateDurable <= raft.applied, "durable state <= applied (R5)");
  assert(log.last.term <= raft.term, "no entry is of a later term than the node (R1)");
  if (raft.role.kind === "leader") assertLeader(raft, raft.role);
  if (raft.role.kind === "candidate") assert(raft.vote === raft.nodeId, "a candidate voted for itself (R1)");
}

function assertLeader(raft: Raft, leader: Leader): void {
  assert(raft.vote === raft.nodeId, "a leader voted for itself (R1)");
  const isStartKnown = leader.termStart > raft.log.purged.index;
  if (isStartKnown) {
    assert(raft.log.termAt(leader.termStart) === raft.term, "a leader's first entry is of its term (R4)");
  }
  const quorum = quorumMatchIndex(raft, leader);
  const isCommittable = quorum > raft.committed && raft.log.termAt(quorum) === raft.term;
  assert(!isCommittable, "entries of this term that a quorum holds are committed (R4)");
  const { membership } = raft.memberships.effective;
  // A power cut may make a node forget its commit index. After its election, two membership changes may then look
  // uncommitted. That is safe, because it starts no third one before it has committed an entry of its term (R8).
  const isOneChange = raft.committed < leader.termStart || raft.memberships.uncommittedCount(raft.committed) <= 1;
  assert(isOneChange, "at most one membership is uncommitted (R7)");
  if (isJoint(membership)) assert(leader.termStart > 0, "a joint membership has a leader to end it (R7)");
  for (const [nodeId, progress] of leader.progress) {
    assert(nodeId !== raft.nodeId, "a leader does not replicate to itself (R9)");
    assert(progress.matchIndex <= raft.log.last.index, "match <= last (R9)");
    assert(progress.matchIndex < progress.nextIndex, "match < next (R9)");
    assert(isMember(membership, nodeId) || progress.removedAt !== undefined, "progress is for members (R7)");
    if (progress.flow.kind !== "replicate") continue;
    const { inflight, inflightBytes } = progress.flow;
    assert(inflight.length <= raft.config.inflightMessagesMax, "pipelines are bounded in messages (R12)");
    const newestBytes = inflight.at(-1)?.byteLength ?? 0;
    assert(inflightBytes - newestBytes < raft.config.inflightBytesMax, "pipelines are bounded in bytes (R12)");
  }
  for (const read of leader.reads) {
    assert(read.readIndex === undefined || read.readIndex >= leader.termStart, "reads cover the term's start (R6)");
  }
}
