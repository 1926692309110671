import { isVoter, type NodeId } from "@aspenjs/ports";
import type { Raft } from "../raft.ts";
import type { Progress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";
import { promiseRequest, recordRound } from "./leader-lease.ts";

/**
 * How long the leader waits for the fastest quorum before it asks all followers. The current tick may be almost over,
 * so two ticks are the shortest wait that lasts a whole one.
 */
const READ_QUORUM_TIMEOUT_TICKS = 2;

/**
 * A read round asks followers whether this node still leads. Every heartbeat belongs to the latest round. Rounds are
 * numbered, so that a late answer is not taken for an answer to a later round.
 */
export function openRound(raft: Raft, leader: Leader): number {
  leader.round += 1;
  recordRound(raft, leader);
  return leader.round;
}

/** Sends a heartbeat with the latest read round to all followers. */
export function sendHeartbeats(raft: Raft, leader: Leader): void {
  leader.heartbeatTick = raft.now + raft.config.heartbeatTicks;
  leader.readQuorum = undefined;
  for (const [nodeId, progress] of leader.progress) sendHeartbeat(raft, leader, nodeId, progress);
}

/**
 * Sends the latest read round only to the followers that were fastest last time, which halves the messages. After a new
 * log entry all followers are asked again, because the fastest ones may be busy with the entry, or no longer be voters.
 */
export function askReadQuorum(raft: Raft, leader: Leader): void {
  const quorum = leader.readQuorum;
  if (quorum?.committed !== raft.log.last.index) return sendHeartbeats(raft, leader);
  quorum.deadlineTick = raft.now + READ_QUORUM_TIMEOUT_TICKS;
  for (const [nodeId, progress] of leader.progress) {
    if (quorum.followers.includes(nodeId)) sendHeartbeat(raft, leader, nodeId, progress);
  }
}

/**
 * Handles a read round that a quorum has confirmed. If all followers were asked, it remembers the fastest for later
 * rounds.
 */
export function noteRoundConfirmed(raft: Raft, leader: Leader): void {
  if (leader.readQuorum !== undefined) {
    leader.readQuorum.deadlineTick = undefined;
    return;
  }
  const followers: NodeId[] = [];
  for (const [nodeId, { confirmedRound }] of leader.progress) {
    if (confirmedRound === leader.round && isVoter(raft.membership, nodeId)) followers.push(nodeId);
  }
  leader.readQuorum = { followers, committed: raft.committed, deadlineTick: undefined };
}

/**
 * Returns the tick of the next heartbeat to all followers. A leader without followers or reads need not wake up for
 * one.
 */
export function nextHeartbeatTick({ heartbeatTick, readQuorum, progress, reads }: Leader): number {
  if (progress.size === 0 && reads.length === 0) return Number.POSITIVE_INFINITY;
  return Math.min(heartbeatTick, readQuorum?.deadlineTick ?? heartbeatTick);
}

function sendHeartbeat(raft: Raft, leader: Leader, nodeId: NodeId, progress: Progress): void {
  const committed = Math.min(progress.matchIndex, raft.committed);
  progress.toldIndex = Math.max(progress.toldIndex, committed);
  raft.send(nodeId, {
    kind: "heartbeatRequest",
    term: raft.term,
    committed,
    round: leader.round,
    ...promiseRequest(raft),
  });
}
