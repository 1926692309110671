import { compareLogIds, type LogId, type NodeId } from "@aspenjs/ports";
import type { PreVoteRequest, VoteRequest } from "../message.ts";
import type { Raft } from "../raft.ts";

/**
 * Answers whether this node would vote for the sender in the next term. The answer changes neither term nor vote. If
 * only the wait after a restart is in the way, the answer is postponed.
 */
export function answerPreVote(raft: Raft, from: NodeId, request: PreVoteRequest): void {
  const isWilling = request.term >= raft.term && isUpToDate(raft, request.last);
  const isGranted = isWilling && !hearsLeader(raft);
  if (isWilling && !isGranted && !hasContact(raft)) {
    raft.heldPreVotes.set(from, request);
    return;
  }
  // A candidate whose term is behind learns this node's term from the refusal.
  raft.sendOnceTermIsDurable(from, {
    kind: "preVoteResponse",
    term: raft.term,
    campaign: request.campaign,
    isGranted,
  });
}

/**
 * Answers the pre-votes that were postponed while this node kept out of elections after its restart. Refusing them then
 * would have made their candidates wait for another election timeout.
 */
export function answerHeldPreVotes(raft: Raft): void {
  if (raft.heldPreVotes.size === 0 || raft.now < raft.promisedTick) return;
  const held = [...raft.heldPreVotes];
  raft.heldPreVotes.clear();
  for (const [from, request] of held) answerPreVote(raft, from, request);
}

/**
 * Answers a vote request of this node's current term. It checks again whether a leader was heard, because `receive`
 * checks that only for a request with a later term, and this node may have learned the term from another message.
 */
export function answerVote(raft: Raft, from: NodeId, request: VoteRequest): void {
  const isFree = raft.vote === undefined || raft.vote === from;
  const isLeaderless = raft.role.kind === "follower" && raft.role.leader === undefined;
  const isAllowed = request.isTransfer || !hearsLeader(raft);
  const isGranted = isFree && isLeaderless && isAllowed && isUpToDate(raft, request.last);
  if (isGranted) {
    raft.setHardState(raft.term, from);
    if (raft.role.kind === "follower") raft.role.electionTick = raft.now + raft.role.electionTicks;
  }
  raft.sendOnceTermIsDurable(from, { kind: "voteResponse", term: raft.term, isGranted });
}

/**
 * Whether this node has heard a leader within the shortest election timeout, or may have done so just before a restart.
 * An election would then only disturb that leader (dissertation section 4.2.3), and break its lease (R13).
 */
export function hearsLeader(raft: Raft): boolean {
  return hasContact(raft) || raft.now < raft.promisedTick;
}

/** Whether this node is the leader, or has heard one within the shortest election timeout. */
function hasContact(raft: Raft): boolean {
  return raft.role.kind === "leader" || raft.now - raft.contactTick < raft.config.electionTicksMin + raft.graceTicks;
}

/**
 * Whether the candidate's log is at least as up to date as this node's: the later last term wins, then the longer log
 * (dissertation section 3.6.1). So a node that lacks a committed entry is not elected.
 */
function isUpToDate(raft: Raft, last: LogId): boolean {
  return compareLogIds(last, raft.log.last) >= 0;
}
