import type { LogIndex, PeerId } from "@aspenjs/ports";
import { isQuorumWith, quorumValue } from "../membership/quorum.ts";
import type { Raft } from "../raft.ts";
import type { Progress } from "../roles/progress.ts";
import type { Leader, LeaderRead, ReadOrigin } from "../roles/role.ts";
import { refuseForwardedRead } from "./forwarded-reads.ts";
import { holdsLease } from "./leader-lease.ts";
import { askReadQuorum, noteRoundConfirmed, openRound, sendHeartbeats } from "./read-rounds.ts";

/**
 * Linearizable reads without a log entry (section 6.4). The leader notes the commit index when a read arrives, and
 * answers once a quorum has confirmed a "round" of heartbeats that was opened after that, which proves that it still
 * led. All reads that wait when a round opens share it.
 */
export function acceptRead(raft: Raft, leader: Leader, origin: ReadOrigin, mode: "quorum" | "lease"): void {
  if (leader.reads.length >= raft.config.readsMax) return refuseRead(raft, origin);
  const isReadable = raft.committed >= leader.termStart;
  if (mode === "lease" && isReadable && holdsLease(raft, leader)) {
    answerRead(raft, origin, raft.committed);
    return;
  }
  leader.reads.push({ origin, round: undefined, readIndex: isReadable ? raft.committed : undefined });
}

/**
 * Answers a follower's read at once if that follower and this leader are a quorum, as they are with three voters. The
 * request shows that its sender was still in this term after the read began, which is all that a round would show (R15).
 */
export function acceptForwardedRead(raft: Raft, leader: Leader, origin: ReadOrigin, asker: PeerId | undefined): void {
  const isConfirmed = asker !== undefined && isQuorumWith(raft.membership, raft.nodeId, [asker]);
  if (isConfirmed && raft.committed >= leader.termStart) answerRead(raft, origin, raft.committed);
  else acceptRead(raft, leader, origin, "quorum");
}

/** Opens a round of heartbeats if reads wait for one and none is under way. It runs once at the end of each step. */
export function openReadRound(raft: Raft, leader: Leader): void {
  if (raft.committed < leader.termStart) return;
  const waiting = leader.reads.filter((read) => read.round === undefined);
  if (waiting.length === 0) return;
  const isRoundOpen = leader.reads.some((read) => read.round !== undefined);
  if (isRoundOpen) return;
  const round = openRound(raft, leader);
  for (const read of waiting) {
    read.round = round;
    // A read that arrived before this term's first commit gets its index only now. Until that commit, a leader does not
    // know which entries of earlier terms are committed (R6).
    read.readIndex ??= raft.committed;
  }
  // For a forwarded read all followers get a heartbeat, because the one that asked may need the commit index in it.
  if (waiting.some((read) => read.origin.kind === "remote")) sendHeartbeats(raft, leader);
  else askReadQuorum(raft, leader);
  releaseReads(raft, leader);
}

export function confirmRound(raft: Raft, leader: Leader, progress: Progress, round: number): void {
  if (round <= progress.confirmedRound) return;
  progress.confirmedRound = round;
  releaseReads(raft, leader);
}

/** Answers every read whose round a quorum has confirmed. */
export function releaseReads(raft: Raft, leader: Leader): void {
  if (leader.reads.length === 0) return;
  const confirmed = quorumValue(raft.membership, (nodeId) =>
    nodeId === raft.nodeId ? leader.round : (leader.progress.get(nodeId)?.confirmedRound ?? 0),
  );
  if (confirmed === leader.round) noteRoundConfirmed(raft, leader);
  const waiting: LeaderRead[] = [];
  for (const read of leader.reads) {
    if (read.round === undefined || read.readIndex === undefined || read.round > confirmed) waiting.push(read);
    else answerRead(raft, read.origin, read.readIndex);
  }
  leader.reads = waiting;
}

/** Refuses a read because too many are waiting: their number is bounded (R12). */
function refuseRead(raft: Raft, origin: ReadOrigin): void {
  if (origin.kind === "local") raft.refuse(origin.token, "overloaded", "too many reads wait");
  else refuseForwardedRead(raft, origin.from, origin.requestId);
}

function answerRead(raft: Raft, origin: ReadOrigin, readIndex: LogIndex): void {
  if (origin.kind === "local") {
    raft.emit({ kind: "readReady", token: origin.token, readIndex });
    return;
  }
  const { from, requestId } = origin;
  raft.send(from, { kind: "readIndexResponse", term: raft.term, requestId, readIndex });
}
