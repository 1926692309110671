import { memberIds, type NodeId } from "@aspenjs/ports";
import { compareNodeIds } from "@aspenjs/ports/internal";
import { assert } from "@aspenjs/runtime/internal";
import { awaitElectionOfAnother, leavesElectionToOthers } from "../leadership/standing-back.ts";
import { refuseWaitingReads, becomeFollower } from "../leadership/stepping-down.ts";
import { trackMembers } from "../membership/membership-change.ts";
import { ballotOutcome } from "../membership/quorum.ts";
import type { PreVoteResponse, VoteResponse } from "../message.ts";
import type { Raft } from "../raft.ts";
import { openRound } from "../reads/read-rounds.ts";
import { advanceCommit } from "../replication/commit.ts";
import { createProgress } from "../roles/progress.ts";
import type { Candidate, Leader, PreCandidate } from "../roles/role.ts";
import { assumedAnswers, drawPreVoteTicks, retrySoon } from "./failover.ts";
import { isPromised } from "./promise.ts";
import { isOnlyVoter } from "./restart-promise.ts";

/**
 * Starts a pre-vote: the node asks the voters whether they would elect it, before it really campaigns (dissertation
 * section 9.6). The term stays as it is, so a node that returns from isolation does not depose the leader. Each
 * campaign draws a new timeout, so that candidates do not split votes again and again.
 */
export function startPreVote(raft: Raft): void {
  if (!raft.canCampaign() || leavesElectionToOthers(raft)) return awaitElectionOfAnother(raft);
  if (raft.now < raft.promisedTick) return keepPromise(raft);
  const before = raft.role;
  raft.campaigns += 1;
  const role: PreCandidate = {
    kind: "preCandidate",
    campaign: raft.campaigns,
    answers: new Map([...assumedAnswers(raft), [raft.nodeId, true]]),
    electionTick: raft.now + drawPreVoteTicks(raft),
  };
  raft.role = role;
  refuseWaitingReads(raft, before);
  raft.emit({ kind: "roleChanged", role: "preCandidate", term: raft.term, leader: undefined });
  for (const to of otherVoters(raft)) {
    raft.sendOnceTermIsDurable(to, {
      kind: "preVoteRequest",
      term: raft.term,
      campaign: role.campaign,
      last: raft.log.last,
    });
  }
  decidePreVote(raft, role);
}

/** Enters the next term, votes for itself, and asks the other voters once that vote is durable (R1). */
export function startElection(raft: Raft, isTransfer: boolean): void {
  if (!raft.canCampaign() || leavesElectionToOthers(raft)) return postponeCampaign(raft);
  assert(isTransfer || !isPromised(raft), "a node does not campaign while it promised to wait (R13)");
  const before = raft.role;
  raft.setHardState(raft.term + 1, raft.nodeId);
  const role: Candidate = {
    kind: "candidate",
    isTransfer,
    answers: new Map(assumedAnswers(raft)),
    electionTick: raft.now + raft.drawElectionTicks(),
    voteSequence: raft.writes.hardStateSequenceToAwait(),
  };
  raft.role = role;
  refuseWaitingReads(raft, before);
  raft.emit({ kind: "roleChanged", role: "candidate", term: raft.term, leader: undefined });
  for (const to of otherVoters(raft)) {
    raft.sendOnceTermIsDurable(to, { kind: "voteRequest", term: raft.term, last: raft.log.last, isTransfer });
  }
}

/**
 * Starts an election at an operator's request, unless a leader's lease may rely on this node to keep out of elections.
 */
export function campaignOnRequest(raft: Raft): void {
  if (!isPromised(raft)) startPreVote(raft);
}

/** The write with this sequence number is durable: if it holds the candidate's own vote, that vote counts now. */
export function countOwnVote(raft: Raft, candidate: Candidate, sequence: number): void {
  if (sequence < candidate.voteSequence || candidate.answers.has(raft.nodeId)) return;
  candidate.answers.set(raft.nodeId, true);
  decideVote(raft, candidate);
}

export function onPreVoteResponse(raft: Raft, role: PreCandidate, from: NodeId, response: PreVoteResponse): void {
  if (response.campaign !== role.campaign) return;
  role.answers.set(from, response.isGranted);
  decidePreVote(raft, role);
}

export function onVoteResponse(raft: Raft, role: Candidate, from: NodeId, response: VoteResponse): void {
  role.answers.set(from, response.isGranted);
  decideVote(raft, role);
}

function decidePreVote(raft: Raft, role: PreCandidate): void {
  switch (ballotOutcome(raft.membership, role.answers)) {
    case "won":
      return startElection(raft, false);
    case "lost":
      retrySoon(raft, becomeFollower(raft, raft.term, undefined));
      return;
    case "open":
      return;
  }
}

function decideVote(raft: Raft, role: Candidate): void {
  switch (ballotOutcome(raft.membership, role.answers)) {
    case "won":
      return becomeLeader(raft);
    case "lost":
      retrySoon(raft, becomeFollower(raft, raft.term, undefined));
      return;
    case "open":
      return;
  }
}

/**
 * Makes this node the leader. It appends a blank entry at once, which announces the leader, and whose commit also
 * commits the entries of earlier terms (R4).
 */
function becomeLeader(raft: Raft): void {
  const next = raft.log.last.index + 1;
  const leader: Leader = {
    kind: "leader",
    progress: new Map(),
    termStart: next,
    electedTick: raft.now,
    sequence: 0,
    heartbeatTick: raft.now + raft.config.heartbeatTicks,
    round: 0,
    roundTicks: [],
    reads: [],
    readQuorum: undefined,
    isLeaseForfeited: false,
    transfer: undefined,
  };
  for (const nodeId of memberIds(raft.membership)) {
    if (nodeId !== raft.nodeId) leader.progress.set(nodeId, createProgress(next, raft.now, 0, 0));
  }
  raft.role = leader;
  raft.failover = undefined;
  raft.emit({ kind: "roleChanged", role: "leader", term: raft.term, leader: raft.nodeId });
  raft.append({ kind: "blank" });
  trackMembers(raft, leader);
  openRound(raft, leader);
  advanceCommit(raft, leader);
}

function postponeCampaign(raft: Raft): void {
  if (raft.role.kind === "follower") raft.role.electionTick = raft.now + raft.drawElectionTicks();
  else becomeFollower(raft, raft.term, undefined);
}

/**
 * Postpones the campaign of a restarted node, which may have promised a leader before the restart to keep out of
 * elections. A random delay is added, so that nodes which restarted together do not campaign at the same moment.
 */
function keepPromise(raft: Raft): void {
  const follower = raft.role.kind === "follower" ? raft.role : becomeFollower(raft, raft.term, undefined);
  const isAlone = isOnlyVoter(raft.membership, raft.nodeId);
  const delayTicks = isAlone ? 0 : raft.drawElectionTicks() - raft.config.electionTicksMin;
  follower.electionTick = raft.promisedTick + delayTicks;
}

function otherVoters(raft: Raft): readonly NodeId[] {
  const { voters, outgoingVoters } = raft.membership;
  return [...new Set([...voters, ...outgoingVoters])].filter((nodeId) => nodeId !== raft.nodeId).sort(compareNodeIds);
}
