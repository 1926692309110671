/**
 * A node whose state is damaged votes and replicates as before, and leaves leading to the other voters:
 *
 * - As the leader it tries to hand over to each of them in turn. A target whose state is damaged too ignores that.
 * - Otherwise it campaigns only when no other voter has been elected for several election timeouts, because its log
 *   may be the one that the others need. Once they have it, it hands over again.
 * - A node whose state ends before its log starts never campaigns.
 */
import type { NodeId } from "@aspenjs/ports";
import type { HandOver, Raft } from "../raft.ts";
import type { Leader } from "../roles/role.ts";
import { becomeFollower } from "./stepping-down.ts";
import { handOverTo } from "./transfer.ts";

const ELECTIONS_LEFT_TO_OTHERS = 4;
const ELECTIONS_BETWEEN_ROUNDS_MAX = 64;

/** The state machine has found its state damaged, or a snapshot has replaced the damaged state. */
export function setStateDamaged(raft: Raft, isDamaged: boolean, isBehindLog: boolean): void {
  raft.standingBack = isDamaged
    ? { leaderlessSinceTick: undefined, handOver: newHandOver(raft), isBehindLog }
    : undefined;
  if (raft.role.kind === "leader") handOverIfDamaged(raft, raft.role);
}

function newHandOver({ term, now, config }: Raft): HandOver {
  return { term, tried: new Set(), nextRoundTick: now, roundDelayTicks: 4 * config.electionTicksMax };
}

/** @returns whether this node should let the other voters campaign first */
export function leavesElectionToOthers(raft: Raft): boolean {
  const { standingBack, membership, config, now } = raft;
  const isAlone = [...membership.voters, ...membership.outgoingVoters].every((nodeId) => nodeId === raft.nodeId);
  if (standingBack?.isBehindLog === true) return true;
  if (standingBack === undefined || isAlone) return false;
  standingBack.leaderlessSinceTick ??= now;
  return now - standingBack.leaderlessSinceTick <= ELECTIONS_LEFT_TO_OTHERS * config.electionTicksMax;
}

/**
 * Skips a campaign: the node becomes or stays a follower without a known leader, and waits for another election
 * timeout.
 */
export function awaitElectionOfAnother(raft: Raft): void {
  const { role } = raft;
  if (role.kind === "follower" && role.leader === undefined) role.electionTick = raft.now + raft.drawElectionTicks();
  else becomeFollower(raft, raft.term, undefined);
}

/**
 * If the leader's state is damaged, tries to hand leadership to the next voter. The leader calls it with every
 * heartbeat.
 */
export function handOverIfDamaged(raft: Raft, leader: Leader): void {
  const { standingBack, now, config } = raft;
  if (standingBack === undefined || leader.transfer !== undefined) return;
  if (standingBack.handOver.term !== raft.term) standingBack.handOver = newHandOver(raft);
  const { handOver } = standingBack;
  if (now < handOver.nextRoundTick) return;
  const target = nextSuccessor(raft, leader, handOver.tried);
  if (target !== undefined) {
    handOver.tried.add(target);
    handOverTo(raft, leader, target, undefined);
  } else if (handOver.tried.size > 0) {
    handOver.tried.clear();
    handOver.nextRoundTick = now + handOver.roundDelayTicks;
    const delayTicksMax = ELECTIONS_BETWEEN_ROUNDS_MAX * config.electionTicksMax;
    handOver.roundDelayTicks = Math.min(2 * handOver.roundDelayTicks, delayTicksMax);
  }
}

/**
 * Chooses an untried voter to take over. It must be responsive and nearly caught up, because the leader takes no
 * proposals while it waits for its successor.
 */
function nextSuccessor(raft: Raft, leader: Leader, tried: ReadonlySet<NodeId>): NodeId | undefined {
  const { membership, log, config, now } = raft;
  return membership.voters.find((nodeId) => {
    const progress = leader.progress.get(nodeId);
    if (progress === undefined || tried.has(nodeId)) return false;
    const isAnswering = now - progress.contactTick < config.electionTicksMin;
    return isAnswering && log.last.index - progress.matchIndex <= config.messageEntriesMax;
  });
}
