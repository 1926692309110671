/**
 * Fast failover. A follower whose connection to the leader breaks assumes that the leader's process is gone. It forgets
 * that it heard the leader, and starts a pre-vote after a short random delay instead of an election timeout. A voter
 * that still hears the leader refuses, so it does not disturb a leader that still works.
 *
 * A follower that does not win asks again, after a delay drawn from twice the range, until the range reaches the
 * ordinary election timeout. Reasons are a voter that has not noticed the failure yet, a longer log, a rival, or a
 * question that was sent before the connection to the voter existed.
 *
 * Votes decide who leads, as always; only their timing changes. Leader leases switch this off, because they rely on
 * voters that wait for their election timeout.
 */
import type { NodeId } from "@aspenjs/ports";
import type { Failover, Raft } from "../raft.ts";
import type { Follower } from "../roles/role.ts";

export function onPeerDisconnected(raft: Raft, follower: Follower, nodeId: NodeId): void {
  const { failoverTicksMax, lease } = raft.config;
  if (follower.leader !== nodeId || failoverTicksMax === 0 || lease.kind === "enabled") return;
  raft.contactTick = Number.NEGATIVE_INFINITY;
  raft.failover = { lostLeader: nodeId, ticksMax: failoverTicksMax };
  campaignSoon(raft, follower, raft.failover);
}

/** Handles a lost vote or pre-vote. During a fast failover, the next attempt comes sooner than an election timeout. */
export function retrySoon(raft: Raft, follower: Follower): void {
  backOff(raft);
  if (raft.failover !== undefined) campaignSoon(raft, follower, raft.failover);
}

/**
 * Returns how long a pre-vote waits for answers. During a fast failover that is short, as a pre-vote disturbs no other
 * node.
 */
export function drawPreVoteTicks(raft: Raft): number {
  const electionTicks = raft.drawElectionTicks();
  const { failover } = raft;
  if (failover === undefined) return electionTicks;
  return Math.min(electionTicks, failover.ticksMax + 1 + raft.random.below(failover.ticksMax));
}

/**
 * Doubles the range of the failover delay after a failed campaign. At a whole election timeout, the fast failover ends.
 */
export function backOff(raft: Raft): void {
  if (raft.failover === undefined) return;
  raft.failover.ticksMax *= 2;
  if (raft.failover.ticksMax >= raft.config.electionTicksMin) raft.failover = undefined;
}

/**
 * Returns the answers that a campaign starts with. In a fast failover the lost leader counts as refusing, because it is
 * unlikely to answer.
 */
export function assumedAnswers(raft: Raft): readonly (readonly [NodeId, boolean])[] {
  return raft.failover === undefined ? [] : [[raft.failover.lostLeader, false]];
}

function campaignSoon(raft: Raft, follower: Follower, { ticksMax }: Failover): void {
  follower.electionTick = Math.min(follower.electionTick, raft.now + 1 + raft.random.below(ticksMax));
}
