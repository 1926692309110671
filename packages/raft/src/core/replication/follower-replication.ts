import type { NodeId } from "@aspenjs/api";
import { promiseTo } from "../election/promise.ts";
import { followLeader } from "../leadership/stepping-down.ts";
import type { AppendRequest, HeartbeatRequest } from "../message.ts";
import type { Raft } from "../raft.ts";
import { commitTo } from "./commit.ts";

/** The leader of this term sends entries. The answer leaves when everything that it confirms is durable (R2, R10). */
export function acceptAppend(raft: Raft, from: NodeId, request: AppendRequest): void {
  followLeader(raft, from);
  const { previous, entries } = request;
  const answer = {
    kind: "appendResponse",
    term: raft.term,
    sequence: request.sequence,
    round: request.round,
    ...promiseTo(raft, request),
  } as const;
  if (previous.index < raft.committed) {
    // The append is late, or the leader does not know this log yet. Every leader's log has what is committed here.
    raft.sendOnceLogIsDurable(from, { ...answer, outcome: { kind: "matched", index: raft.committed } });
    return;
  }
  if (!raft.log.has(previous)) {
    const hint = raft.log.lastPossibleMatch(previous);
    const outcome = { kind: "conflict", previousIndex: previous.index, hint } as const;
    raft.sendOnceTermIsDurable(from, { ...answer, outcome });
    return;
  }
  for (const entry of entries) {
    const term = raft.log.termAt(entry.index);
    if (term === entry.term) continue;
    // Only a conflict truncates. A late append with fewer entries than the log must not.
    if (term !== undefined) raft.truncate(entry.index);
    raft.noteAppended(raft.log.appendEntry(entry), entry.payload);
  }
  const matched = previous.index + entries.length;
  commitTo(raft, Math.min(request.committed, matched));
  raft.sendOnceLogIsDurable(from, { ...answer, outcome: { kind: "matched", index: matched } });
}

/** A heartbeat brings a commit index up to which this node has confirmed its log. The answer waits for no entry. */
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
