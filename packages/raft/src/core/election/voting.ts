import { compareLogIds, type LogId, type NodeId } from "@aspenjs/api";
import type { PreVoteRequest, VoteRequest } from "../message.ts";
import type { Raft } from "../raft.ts";

/** Says whether this node would vote for the sender in the next term. Changes nothing here. */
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
 * The promise of the time before the restart has ended. Pre-votes that only this promise delayed are answered now, because a
 * refusal would make their candidates wait for another election timeout.
 */
export function answerHeldPreVotes(raft: Raft): void {
  if (raft.heldPreVotes.size === 0 || raft.now < raft.promisedTick) return;
  const held = [...raft.heldPreVotes];
  raft.heldPreVotes.clear();
  for (const [from, request] of held) answerPreVote(raft, from, request);
}

/**
 * The request is of this node's own term. The leader counts here too: `receive` asks for it only before this node adopts
 * a later term, and the term may have become known by another message.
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
 * Whether a leader was heard within the shortest election timeout, or perhaps before a restart: an election would only disturb
 * it (section 4.2.3), and break its lease (R13).
 */
export function hearsLeader(raft: Raft): boolean {
  return hasContact(raft) || raft.now < raft.promisedTick;
}

/** A leader counts as heard by itself. */
function hasContact(raft: Raft): boolean {
  return raft.role.kind === "leader" || raft.now - raft.contactTick < raft.config.electionTicksMin + raft.graceTicks;
}

/** The later last term wins, then the longer log (section 3.6.1): a node that lacks a committed entry is not elected. */
function isUpToDate(raft: Raft, last: LogId): boolean {
  return compareLogIds(last, raft.log.last) >= 0;
}
