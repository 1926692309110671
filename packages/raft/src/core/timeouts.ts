/**
 * What each role does when time passes, and when that is due next. `dueTick` names every tick that the `tick` functions
 * compare with `now`: a new timeout must be added in both places.
 */
import { startPreVote } from "./election/campaign.ts";
import { backOff } from "./election/failover.ts";
import { handOverIfDamaged } from "./leadership/standing-back.ts";
import { becomeFollower } from "./leadership/stepping-down.ts";
import { expireTransfer } from "./leadership/transfer.ts";
import { forgetRemovedMembers } from "./membership/membership-change.ts";
import { quorumValue } from "./membership/quorum.ts";
import type { Raft } from "./raft.ts";
import { expireForwardedReads } from "./reads/forwarded-reads.ts";
import { releaseReads } from "./reads/leader-reads.ts";
import { nextHeartbeatTick, openRound, sendHeartbeats } from "./reads/read-rounds.ts";
import type { Candidate, Follower, Leader, PreCandidate } from "./roles/role.ts";

export function tickFollower(raft: Raft, follower: Follower): void {
  expireForwardedReads(raft, follower);
  if (raft.now >= follower.electionTick) startPreVote(raft);
}

/** Starts another pre-vote, with a new timeout, if the election has not been decided in time. */
export function tickCandidate(raft: Raft, role: PreCandidate | Candidate): void {
  if (raft.now < role.electionTick) return;
  backOff(raft);
  startPreVote(raft);
}

/**
 * A leader without a quorum's answers, or with a stalled disk, steps down: otherwise its heartbeats would keep followers
 * from electing another one (section 6.2; R11).
 */
export function tickLeader(raft: Raft, leader: Leader): void {
  const silentTicks = raft.now - quorumContactTick(raft, leader);
  if (silentTicks > raft.config.electionTicksMax + raft.graceTicks || raft.isWriteStalled()) {
    becomeFollower(raft, raft.term, undefined);
    return;
  }
  expireTransfer(raft, leader);
  forgetRemovedMembers(raft, leader);
  if (raft.now < nextHeartbeatTick(leader)) return;
  handOverIfDamaged(raft, leader);
  openRound(raft, leader);
  sendHeartbeats(raft, leader);
  releaseReads(raft, leader);
}

/** When a quorum last answered; the leader itself counts as answering now. */
export function quorumContactTick(raft: Raft, leader: Leader): number {
  return quorumValue(raft.membership, (nodeId) =>
    nodeId === raft.nodeId ? raft.now : (leader.progress.get(nodeId)?.contactTick ?? leader.electedTick),
  );
}

/**
 * The first tick at which time alone makes this node act. Ticks before it change nothing, so the shell need not wake up for
 * them (RS5). Any event in between may move it.
 */
export function dueTick(raft: Raft): number {
  // This holds only before the first step, which is due at once. That step applies what was committed before the
  // restart, and writes the term of a snapshot that is newer than the stored term.
  if (Math.min(raft.committed, raft.durable) > raft.applying || raft.writes.isDirty) return raft.now;
  const due = roleDueTick(raft);
  return raft.heldPreVotes.size === 0 ? due : Math.min(due, raft.promisedTick);
}

function roleDueTick(raft: Raft): number {
  const { role } = raft;
  switch (role.kind) {
    case "follower":
      return followerDueTick(raft, role);
    case "preCandidate":
    case "candidate":
      return role.electionTick;
    case "leader":
      return leaderDueTick(raft, role);
  }
}

function followerDueTick(raft: Raft, follower: Follower): number {
  let due = follower.electionTick;
  for (const { sentTick } of follower.reads.values()) due = Math.min(due, sentTick + raft.config.electionTicksMin + 1);
  return due;
}

function leaderDueTick(raft: Raft, leader: Leader): number {
  const stepDownTicks = raft.config.electionTicksMax + raft.graceTicks + 1;
  const stalledSince = raft.writeStalledSinceTick ?? Number.POSITIVE_INFINITY;
  let due = Math.min(
    nextHeartbeatTick(leader),
    quorumContactTick(raft, leader) + stepDownTicks,
    stalledSince + stepDownTicks,
    leader.transfer?.deadlineTick ?? Number.POSITIVE_INFINITY,
  );
  for (const { forgetTick } of leader.progress.values()) due = Math.min(due, forgetTick ?? due);
  return due;
}
