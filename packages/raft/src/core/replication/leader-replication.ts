import type { LogEntry, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { continueTransfer } from "../leadership/transfer.ts";
import { entryByteLength } from "../log/raft-log.ts";
import { forgetRemovedMembers } from "../membership/membership-change.ts";
import { NOTICE_SEQUENCE, type AppendResponse, type HeartbeatResponse, type Message } from "../message.ts";
import type { Raft } from "../raft.ts";
import { notePromise, promiseRequest } from "../reads/leader-lease.ts";
import { confirmRound } from "../reads/leader-reads.ts";
import { advanceMatch, canSend, recordSent, startProbe, type Progress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";
import { advanceCommit } from "./commit.ts";

/** Sends every follower the entries that it lacks, as far as its pipeline has room. Runs once at the end of each step. */
export function replicate(raft: Raft, leader: Leader): void {
  for (const [nodeId, progress] of leader.progress) {
    replicateTo(raft, leader, nodeId, progress);
    sendCommitNotice(raft, leader, nodeId, progress);
  }
}

/**
 * Tells a follower that the whole log is committed, so that its watches need not wait for the next heartbeat. While
 * further entries are unsent or uncommitted, their append or their notice will carry the index.
 */
function sendCommitNotice(raft: Raft, { round, reads, readQuorum }: Leader, nodeId: NodeId, progress: Progress): void {
  const { term, committed } = raft;
  if (progress.toldIndex >= committed || progress.flow.kind !== "replicate") return;
  const previous = raft.log.last;
  if (committed < previous.index || progress.nextIndex <= previous.index) return;
  // The first read round after a commit goes to all followers, and carries the index too.
  if (reads.length > 0 && readQuorum?.committed !== committed) return;
  progress.toldIndex = committed;
  raft.send(nodeId, {
    kind: "appendRequest",
    term,
    sequence: NOTICE_SEQUENCE,
    previous,
    entries: [],
    committed,
    round,
  });
}

function replicateTo(raft: Raft, leader: Leader, nodeId: NodeId, progress: Progress): void {
  while (canSend(progress, raft.config)) {
    const hasNewEntries = progress.nextIndex <= raft.log.last.index;
    if (!hasNewEntries && progress.flow.kind === "replicate") return;
    if (!hasNewEntries && progress.matchIndex === raft.log.last.index) return;
    const isSent = sendAppend(raft, leader, nodeId, progress);
    if (!isSent) return;
  }
}

/**
 * Sends one append to a follower. Returns `false` if the follower needs a snapshot instead, or the log cannot be read.
 */
function sendAppend(raft: Raft, leader: Leader, nodeId: NodeId, progress: Progress): boolean {
  const previousIndex = progress.nextIndex - 1;
  if (raft.log.termAt(previousIndex) === undefined) {
    requestSnapshot(raft, nodeId, progress);
    return false;
  }
  const { messageEntriesMax, messageBytesMax, probeBytesMax } = raft.config;
  const isProbe = progress.flow.kind === "probe";
  const bytesMax = isProbe ? Math.min(messageBytesMax, probeBytesMax) : messageBytesMax;
  const outcome = raft.log.entriesBehind(previousIndex, messageEntriesMax, bytesMax);
  switch (outcome.kind) {
    case "fault":
      raft.halt(outcome.fault);
      return false;
    case "purged":
      requestSnapshot(raft, nodeId, progress);
      return false;
    case "entries":
      break;
  }
  const isTooLarge = isProbe && byteLengthOf(outcome.entries) > probeBytesMax;
  sendEntries(raft, leader, nodeId, progress, isTooLarge ? [] : outcome.entries);
  return true;
}

function sendEntries(
  raft: Raft,
  leader: Leader,
  nodeId: NodeId,
  progress: Progress,
  entries: readonly LogEntry[],
): void {
  const previous = raft.log.logIdAt(progress.nextIndex - 1);
  const append = { lastIndex: previous.index + entries.length, byteLength: byteLengthOf(entries) };
  leader.sequence += 1;
  progress.toldIndex = Math.min(raft.committed, append.lastIndex);
  recordSent(progress, leader.sequence, append, raft.now);
  raft.send(nodeId, {
    kind: "appendRequest",
    term: raft.term,
    sequence: progress.sequence,
    previous,
    entries,
    committed: raft.committed,
    round: leader.round,
    ...promiseRequest(raft),
  });
}

function byteLengthOf(entries: readonly LogEntry[]): number {
  return entries.reduce((sum, entry) => sum + entryByteLength(entry), 0);
}

/** Starts sending a snapshot to a follower, because the log no longer has the entries that it lacks. */
function requestSnapshot(raft: Raft, nodeId: NodeId, progress: Progress): void {
  raft.snapshotTransfers += 1;
  const transfer = raft.snapshotTransfers;
  progress.flow = { kind: "snapshot", transfer, lastIncluded: undefined };
  raft.emit({ kind: "sendSnapshot", to: nodeId, term: raft.term, transfer });
}

/**
 * Handles a follower's answer to an append. Answers may come late, twice and out of order, so each is matched by its
 * sequence number and confirms only that append and its read round (R6, R9).
 */
export function onAppendResponse(raft: Raft, leader: Leader, from: NodeId, response: AppendResponse): void {
  const progress = leader.progress.get(from);
  if (progress === undefined || response.sequence <= progress.sinceSequence) return;
  progress.contactTick = raft.now;
  notePromise(raft, leader, progress, response);
  confirmRound(raft, leader, progress, response.round);
  switch (response.outcome.kind) {
    case "matched":
      onMatched(raft, leader, progress, response.sequence, response.outcome.index);
      return;
    case "conflict":
      onConflict(raft, from, progress, response.sequence, response.outcome);
      return;
  }
}

/**
 * Whether a message only updates the leader's record of a follower. That holds for the answer to an append that a faster
 * quorum has already committed, and for the answer to a heartbeat from a follower that lacks nothing.
 */
export function isLateAnswer(raft: Raft, leader: Leader, from: NodeId, message: Message): boolean {
  const progress = leader.progress.get(from);
  if (message.term !== raft.term || progress?.flow.kind !== "replicate") return false;
  const confirmsNothingNew =
    message.kind === "appendResponse"
      ? message.outcome.kind === "matched" && message.outcome.index <= raft.committed
      : message.kind === "heartbeatResponse" && progress.matchIndex === raft.log.last.index;
  return (
    confirmsNothingNew &&
    progress.nextIndex > raft.log.last.index &&
    progress.removedAt === undefined &&
    leader.reads.length === 0 &&
    leader.transfer === undefined
  );
}

function onMatched(raft: Raft, leader: Leader, progress: Progress, sequence: number, index: number): void {
  assert(index <= raft.log.last.index, "a follower matches entries of this leader's log (R9)");
  progress.answeredSequence = Math.max(progress.answeredSequence, sequence);
  if (!advanceMatch(progress, index, raft.now)) return;
  advanceCommit(raft, leader);
  forgetRemovedMembers(raft, leader);
  if (raft.role === leader) continueTransfer(raft, leader);
}

function onConflict(
  raft: Raft,
  from: NodeId,
  progress: Progress,
  sequence: number,
  conflict: Extract<AppendResponse["outcome"], { readonly kind: "conflict" }>,
): void {
  // A refusal is out of date when a later append was answered, or when its entries were confirmed since (R9).
  if (sequence <= progress.answeredSequence) return;
  progress.answeredSequence = sequence;
  if (conflict.previousIndex < progress.matchIndex) return;
  if (conflict.previousIndex === progress.matchIndex) {
    if (progress.matchIndex === 0 || sequence <= progress.matchSequence) {
      // This append left before the follower confirmed the entry, so its refusal does not mean that an entry was lost.
      if (progress.flow.kind === "replicate") startProbe(progress, raft.now, false);
      return;
    }
    progress.flow = { kind: "lost" };
    raft.emit({ kind: "peerLostData", nodeId: from, acknowledged: progress.matchIndex });
    return;
  }
  switch (progress.flow.kind) {
    case "replicate":
      startProbe(progress, raft.now, false);
      return;
    case "probe": {
      if (conflict.previousIndex !== progress.nextIndex - 1) return;
      const candidate = raft.log.lastPossibleMatch(conflict.hint).index;
      progress.nextIndex = Math.max(Math.min(candidate, conflict.previousIndex - 1), progress.matchIndex) + 1;
      progress.flow.isWaiting = false;
      return;
    }
    case "snapshot":
    case "lost":
      return;
  }
}

export function onHeartbeatResponse(raft: Raft, leader: Leader, from: NodeId, response: HeartbeatResponse): void {
  const progress = leader.progress.get(from);
  if (progress === undefined) return;
  progress.contactTick = raft.now;
  continueStalledFlow(raft, leader, from, progress);
  notePromise(raft, leader, progress, response);
  confirmRound(raft, leader, progress, response.round);
}

/** Resumes replication to a follower that has answered a heartbeat, in case an append or its answer was lost. */
function continueStalledFlow(raft: Raft, leader: Leader, nodeId: NodeId, progress: Progress): void {
  switch (progress.flow.kind) {
    case "probe":
      progress.flow.isWaiting = false;
      return;
    case "replicate": {
      const isOverdue = raft.now - progress.advanceTick > raft.config.electionTicksMin;
      if (progress.flow.inflight.length > 0 && isOverdue) askWhatArrived(raft, leader, nodeId, progress);
      return;
    }
    case "snapshot":
    case "lost":
      return;
  }
}

/**
 * Finds out whether overdue appends have arrived. Large appends may need longer than an election timeout, and sending
 * them again would only delay them. So the leader sends an append without entries after them. A follower that lacks one
 * of them refuses it, and the pipeline restarts.
 */
function askWhatArrived(raft: Raft, leader: Leader, nodeId: NodeId, progress: Progress): void {
  if (raft.log.termAt(progress.nextIndex - 1) === undefined) return startProbe(progress, raft.now, false);
  progress.advanceTick = raft.now;
  sendEntries(raft, leader, nodeId, progress, []);
}

/**
 * Pauses replication to a disconnected follower, whose appends under way are lost. Its next heartbeat answer resumes
 * it.
 */
export function onFollowerDisconnected(raft: Raft, leader: Leader, nodeId: NodeId): void {
  const progress = leader.progress.get(nodeId);
  if (progress !== undefined && progress.flow.kind !== "snapshot") startProbe(progress, raft.now, true);
}

/**
 * Pauses replication after the transport has dropped an append, because more messages would not help a full queue. The
 * follower's next heartbeat answer resumes it.
 */
export function onAppendDropped(raft: Raft, leader: Leader, nodeId: NodeId): void {
  const progress = leader.progress.get(nodeId);
  if (progress?.flow.kind === "replicate") startProbe(progress, raft.now, true);
}
