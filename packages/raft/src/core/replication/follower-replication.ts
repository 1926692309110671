import type { NodeId } from "@aspenjs/ports";
import { promiseTo } from "../election/promise.ts";
import { followLeader } from "../leadership/stepping-down.ts";
import {
  isCommitNotice,
  type AppendOutcome,
  type AppendRequest,
  type AppendResponse,
  type HeartbeatRequest,
} from "../message.ts";
import type { Raft } from "../raft.ts";
import { commitTo } from "./commit.ts";

/**
 * Handles an append from the leader of this term. The answer leaves when all entries that it confirms are durable (R2,
 * R10).
 */
export function acceptAppend(raft: Raft, from: NodeId, request: AppendRequest): void {
  followLeader(raft, from);
  const { previous, entries } = request;
  if (isCommitNotice(request)) {
    if (raft.log.has(previous)) commitTo(raft, Math.min(request.committed, previous.index));
    return;
  }
  if (previous.index < raft.committed) {
    // The append is late, or the leader does not know this log yet. Answering with the commit index is safe, because
    // every leader's log has the entries that are committed here.
    raft.sendOnceLogIsDurable(from, answerTo(raft, request, { kind: "matched", index: raft.committed }));
    return;
  }
  if (!raft.log.has(previous)) {
    const hint = raft.log.lastPossibleMatch(previous);
    const outcome = { kind: "conflict", previousIndex: previous.index, hint } as const;
    raft.sendOnceTermIsDurable(from, answerTo(raft, request, outcome));
    return;
  }
  for (const entry of entries) {
    const term = raft.log.termAt(entry.index);
    if (term === entry.term) continue;
    // Only a conflicting entry truncates the log. A late append that merely has fewer entries than the log must not.
    if (term !== undefined) raft.truncate(entry.index);
    raft.noteAppended(raft.log.appendEntry(entry), entry.payload);
  }
  const matched = previous.index + entries.length;
  commitTo(raft, Math.min(request.committed, matched));
  raft.sendOnceLogIsDurable(from, answerTo(raft, request, { kind: "matched", index: matched }));
}

function answerTo(raft: Raft, request: AppendRequest, outcome: AppendOutcome): AppendResponse {
  const { sequence, round } = request;
  return { kind: "appendResponse", term: raft.term, sequence, round, outcome, ...promiseTo(raft, request) };
}

/**
 * Handles a heartbeat. Its commit index is one up to which this node has confirmed its log, so a shorter log means lost
 * data. The answer does not wait for entries to be written.
 */
export function acceptHeartbeat(raft: Raft, from: NodeId, request: HeartbeatRequest): void {
  followLeader(raft, from);
  if (request.committed > raft.log.last.index) {
    raft.halt({
      code: "corrupt",
      message:
        `this node confirmed log entries up to ${request.committed} and holds only ${raft.log.last.index}: ` +
        "its disk lost them; remove the node from the cluster and let it join again as a new one. " +
        "Move its directory aside and keep it: whatever no other node has is lost without it",
    });
    return;
  }
  commitTo(raft, request.committed);
  raft.sendOnceTermIsDurable(from, {
    kind: "heartbeatResponse",
    term: raft.term,
    round: request.round,
    ...promiseTo(raft, request),
  });
}
