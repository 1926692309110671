import type { LogEntry, LogId, LogIndex, Term } from "@aspenjs/api";

/**
 * Messages between nodes. Each carries its sender's current term; the transport proves who the sender is. Messages may be
 * lost, delayed, duplicated and reordered.
 */
export type Message =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | TimeoutNowRequest
  | ReadIndexRequest
  | ReadIndexResponse;

export type MessageKind = Message["kind"];

/** Asks whether the receiver would vote for the sender in the next term. Changes no state (dissertation section 9.6). */
export interface PreVoteRequest {
  readonly kind: "preVoteRequest";
  readonly term: Term;
  /** Number of the sender's campaign. The answer repeats it, so that an answer to an earlier campaign does not count. */
  readonly campaign: number;
  readonly last: LogId;
}

export interface PreVoteResponse {
  readonly kind: "preVoteResponse";
  readonly term: Term;
  readonly campaign: number;
  readonly isGranted: boolean;
}

export interface VoteRequest {
  readonly kind: "voteRequest";
  readonly term: Term;
  readonly last: LogId;
  /** The leader asked for this election, so voters that hear it grant their votes nevertheless (section 3.10). */
  readonly isTransfer: boolean;
}

export interface VoteResponse {
  readonly kind: "voteResponse";
  readonly term: Term;
  readonly isGranted: boolean;
}

/** Entries after `previous`, possibly none. The follower answers when they are durable there. */
export interface AppendRequest {
  readonly kind: "appendRequest";
  readonly term: Term;
  /** Grows with every append of this leader's term, to any follower. The answer repeats it. */
  readonly sequence: number;
  readonly previous: LogId;
  readonly entries: readonly LogEntry[];
  readonly committed: LogIndex;
  /** The latest read round when this message left. The answer confirms this round, and no later one. */
  readonly round: number;
  /** The leader has leases, and asks for the receiver's promise. */
  readonly isPromiseWanted?: boolean;
}

export interface AppendResponse {
  readonly kind: "appendResponse";
  readonly term: Term;
  readonly sequence: number;
  readonly round: number;
  /** Repeats the request. */
  readonly isPromiseWanted?: boolean;
  /**
   * For this time from the arrival of the request on, the sender keeps out of elections (R13). Absent when it promises nothing.
   * Release 0.1.0 neither asks nor promises.
   */
  readonly promisedMs?: number;
  readonly outcome: AppendOutcome;
}

export type AppendOutcome =
  /** Durable and equal to the leader's log up to here. */
  | { readonly kind: "matched"; readonly index: LogIndex }
  /**
   * The follower does not have the entry `previous`. `hint` is its last entry that can still match: at or below `previous`,
   * and of no later term.
   */
  | { readonly kind: "conflict"; readonly previousIndex: LogIndex; readonly hint: LogId };

/**
 * Resets the followers' election timeouts, and belongs to a read round. From the log, it names only a commit index that
 * the follower has confirmed, so a late heartbeat is never a conflict. The answer does not wait for a disk.
 */
export interface HeartbeatRequest {
  readonly kind: "heartbeatRequest";
  readonly term: Term;
  readonly committed: LogIndex;
  readonly round: number;
  /** As in an append. */
  readonly isPromiseWanted?: boolean;
}

export interface HeartbeatResponse {
  readonly kind: "heartbeatResponse";
  readonly term: Term;
  readonly round: number;
  /** As in the answer to an append. */
  readonly isPromiseWanted?: boolean;
  readonly promisedMs?: number;
}

/** The leader hands over: the receiver campaigns at once (section 3.10). */
export interface TimeoutNowRequest {
  readonly kind: "timeoutNowRequest";
  readonly term: Term;
}

/** A follower asks for the index at which it may answer linearizable reads (section 6.4). */
export interface ReadIndexRequest {
  readonly kind: "readIndexRequest";
  readonly term: Term;
  readonly requestId: number;
}

export interface ReadIndexResponse {
  readonly kind: "readIndexResponse";
  readonly term: Term;
  readonly requestId: number;
  /** `undefined`: the asked node does not lead, or has too many reads. */
  readonly readIndex: LogIndex | undefined;
}
