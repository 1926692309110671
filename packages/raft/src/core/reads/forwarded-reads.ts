import type { NodeId } from "@aspenjs/ports";
import type { Token } from "../event.ts";
import type { ReadIndexResponse } from "../message.ts";
import type { Raft } from "../raft.ts";
import { commitTo } from "../replication/commit.ts";
import type { Follower } from "../roles/role.ts";

/** A follower asks the leader for the index at which it may answer a read. */
export function forwardRead(raft: Raft, follower: Follower, token: Token): void {
  if (follower.leader === undefined) return raft.refuse(token, "not_leader", "no leader is known");
  if (follower.reads.size >= raft.config.readsMax) return raft.refuse(token, "overloaded", "too many reads wait");
  raft.readRequests += 1;
  follower.reads.set(raft.readRequests, { token, sentTick: raft.now });
  raft.sendOnceTermIsDurable(follower.leader, {
    kind: "readIndexRequest",
    term: raft.term,
    requestId: raft.readRequests,
  });
}

/**
 * Tells a follower at once that its forwarded read is refused, because this node does not lead or has too many reads.
 */
export function refuseForwardedRead(raft: Raft, from: NodeId, requestId: number): void {
  raft.sendOnceTermIsDurable(from, { kind: "readIndexResponse", term: raft.term, requestId, readIndex: undefined });
}

export function onReadIndexResponse(raft: Raft, follower: Follower, response: ReadIndexResponse): void {
  const read = follower.reads.get(response.requestId);
  if (read === undefined) return;
  follower.reads.delete(response.requestId);
  if (response.readIndex === undefined) {
    raft.refuse(read.token, "interrupted", "the asked node does not lead");
  } else {
    // The read index is committed. An entry of this term at that index is the leader's, and so are all before it (R2).
    if (raft.log.has({ term: raft.term, index: response.readIndex })) commitTo(raft, response.readIndex);
    raft.emit({ kind: "readReady", token: read.token, readIndex: response.readIndex });
  }
}

/**
 * Refuses forwarded reads that the leader has not answered within an election timeout, so that their callers ask again.
 */
export function expireForwardedReads(raft: Raft, follower: Follower): void {
  for (const [requestId, read] of follower.reads) {
    if (raft.now - read.sentTick <= raft.config.electionTicksMin) continue;
    follower.reads.delete(requestId);
    raft.refuse(read.token, "interrupted", "the leader did not answer in time");
  }
}
