import type { LogEntry, LogId, LogIndex, Term } from "@aspenjs/ports";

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
  /**
   * Number of the sender's campaign. The response repeats it, so that a response to an earlier campaign does not count.
   */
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
  /**
   * Whether the leader has asked for this election. Voters then grant their votes although they still hear that leader
   * (dissertation section 3.10).
   */
  readonly isTransfer: boolean;
}

export interface VoteResponse {
  readonly kind: "voteResponse";
  readonly term: Term;
  readonly isGranted: boolean;
}

/**
 * The `sequence` of a commit notice: an append without entries that only carries the commit index, and needs no
 * response. A follower that does not know notices responds as to any append. The leader ignores that response, because
 * its other appends have higher numbers.
 */
export const NOTICE_SEQUENCE = 0;

export function isCommitNotice(message: Message): boolean {
  return message.kind === "appendRequest" && message.sequence === NOTICE_SEQUENCE && message.entries.length === 0;
}

/**
 * Asks a follower to append entries, possibly none, after `previous`. The follower responds when they are durable on
 * its disk.
 */
export interface AppendRequest {
  readonly kind: "appendRequest";
  readonly term: Term;
  /** A number that grows with every append of this leader's term, to any follower. The response repeats it. */
  readonly sequence: number;
  readonly previous: LogId;
  readonly entries: readonly LogEntry[];
  readonly committed: LogIndex;
  /**
   * The number of the leader's latest read round (its check that it still leads) when this message left. The response
   * confirms this round, and no later one.
   */
  readonly round: number;
  /** Set by a leader with leases, which asks the receiver to promise that it keeps out of elections for a while. */
  readonly isPromiseWanted?: boolean;
}

export interface AppendResponse {
  readonly kind: "appendResponse";
  readonly term: Term;
  readonly sequence: number;
  readonly round: number;
  /** Repeats the request's flag, by which the leader has asked for a promise to keep out of elections. */
  readonly isPromiseWanted?: boolean;
  /**
   * For how long, from the arrival of the request, the sender promises to keep out of elections. The leader's lease
   * relies on that (R13). It is absent if the sender promises nothing, or does not know promises.
   */
  readonly promisedMs?: number;
  readonly outcome: AppendOutcome;
}

export type AppendOutcome =
  /** The follower's log is durable, and equal to the leader's, up to `index`. */
  | { readonly kind: "matched"; readonly index: LogIndex }
  /**
   * The follower does not have the entry `previous`. `hint` is its last entry that can still match: at or below `previous`,
   * and of no later term.
   */
  | { readonly kind: "conflict"; readonly previousIndex: LogIndex; readonly hint: LogId };

/**
 * Resets a follower's election timeout, and asks it to confirm the leader for waiting reads (`round`). It carries no
 * log position except a commit index that the follower has already confirmed, so a late heartbeat never causes a
 * conflict. The response does not wait for a disk.
 */
export interface HeartbeatRequest {
  readonly kind: "heartbeatRequest";
  readonly term: Term;
  readonly committed: LogIndex;
  readonly round: number;
  /** Set by a leader with leases, which asks the receiver to promise that it keeps out of elections for a while. */
  readonly isPromiseWanted?: boolean;
}

export interface HeartbeatResponse {
  readonly kind: "heartbeatResponse";
  readonly term: Term;
  readonly round: number;
  /**
   * This field repeats the request's flag. `promisedMs` is for how long the sender promises to keep out of elections.
   */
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
  /**
   * The index from which the read may be answered. It is `undefined` if the asked node does not lead, or has too many
   * reads.
   */
  readonly readIndex: LogIndex | undefined;
}
