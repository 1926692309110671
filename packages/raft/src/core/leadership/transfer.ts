import type { NodeId } from "@aspenjs/ports";
import type { Token } from "../event.ts";
import type { Raft } from "../raft.ts";
import type { Leader } from "../roles/role.ts";
import { becomeFollower } from "./stepping-down.ts";

/**
 * Hands leadership over (section 3.10). The leader takes no more proposals and holds no lease; once the target has the
 * whole log, it is told to campaign. If it does not lead within an election timeout, this leader continues.
 */
export function startTransfer(raft: Raft, leader: Leader, token: Token, wanted: NodeId | undefined): void {
  if (leader.transfer !== undefined) return raft.refuse(token, "transferring", "a transfer is under way already");
  const target = wanted ?? mostUpToDateVoter(raft, leader);
  if (target === undefined) return raft.refuse(token, "not_a_voter", "there is no other voter");
  if (target === raft.nodeId) return raft.refuse(token, "not_a_voter", "the target leads already");
  if (!raft.membership.voters.includes(target)) return raft.refuse(token, "not_a_voter", "the target is not a voter");
  handOverTo(raft, leader, target, token);
}

/**
 * Begins to transfer leadership to `target`. `token` identifies the caller that waits for the transfer, if there is
 * one.
 */
export function handOverTo(raft: Raft, leader: Leader, target: NodeId, token: Token | undefined): void {
  leader.transfer = { token, target, deadlineTick: raft.now + raft.config.electionTicksMax, isSent: false };
  continueTransfer(raft, leader);
}

/** Tells the target to campaign as soon as it has the whole log. */
export function continueTransfer(raft: Raft, leader: Leader): void {
  const transfer = leader.transfer;
  if (transfer === undefined || transfer.isSent) return;
  if (leader.progress.get(transfer.target)?.matchIndex !== raft.log.last.index) return;
  transfer.isSent = true;
  leader.isLeaseForfeited = true;
  raft.send(transfer.target, { kind: "timeoutNowRequest", term: raft.term });
}

export function expireTransfer(raft: Raft, leader: Leader): void {
  const transfer = leader.transfer;
  if (transfer === undefined || raft.now < transfer.deadlineTick) return;
  leader.transfer = undefined;
  if (transfer.token !== undefined) {
    raft.refuse(transfer.token, "interrupted", "the target did not take over in time");
  }
}

/**
 * Steps down a leader that is no longer a voter. It tells the most up-to-date voter to campaign at once, which saves an
 * election timeout.
 */
export function handOverAndStepDown(raft: Raft, leader: Leader): void {
  const successor = mostUpToDateVoter(raft, leader);
  if (successor !== undefined) raft.send(successor, { kind: "timeoutNowRequest", term: raft.term });
  becomeFollower(raft, raft.term, undefined);
}

function mostUpToDateVoter(raft: Raft, leader: Leader): NodeId | undefined {
  let best: NodeId | undefined;
  let bestMatch = -1;
  for (const nodeId of raft.membership.voters) {
    const matchIndex = leader.progress.get(nodeId)?.matchIndex;
    if (matchIndex !== undefined && matchIndex > bestMatch) {
      best = nodeId;
      bestMatch = matchIndex;
    }
  }
  return best;
}
