import type { LogIndex, NodeId } from "@aspenjs/api";
import type { Token } from "../event.ts";
import type { Progress } from "./progress.ts";

/** What a node is in its term. Each role holds the state that ends with it. */
export type Role = Follower | PreCandidate | Candidate | Leader;
/** What a node currently does in consensus. */
export type RoleKind = Role["kind"];

export interface Follower {
  readonly kind: "follower";
  leader: NodeId | undefined;
  /** This follower's election timeout, drawn when it became a follower. */
  readonly electionTicks: number;
  /** When the election timeout ends. */
  electionTick: number;
  /** Reads forwarded to the leader, by request id. */
  readonly reads: Map<number, ForwardedRead>;
}

export interface ForwardedRead {
  readonly token: Token;
  readonly sentTick: number;
}

export interface PreCandidate {
  readonly kind: "preCandidate";
  readonly campaign: number;
  readonly answers: Map<NodeId, boolean>;
  readonly electionTick: number;
}

export interface Candidate {
  readonly kind: "candidate";
  readonly isTransfer: boolean;
  readonly answers: Map<NodeId, boolean>;
  readonly electionTick: number;
  /** The write that holds this node's vote for itself: the vote counts once that write is durable (R1). */
  readonly voteSequence: number;
}

export interface Leader {
  readonly kind: "leader";
  /** The progress of every other member, and of removed nodes that do not know of their removal yet. */
  readonly progress: Map<NodeId, Progress>;
  /** Index of this term's first entry. Until it commits, the leader answers no read and changes no membership (R6, R8). */
  readonly termStart: LogIndex;
  readonly electedTick: number;
  /** The sequence number of the latest append to any follower. */
  sequence: number;
  heartbeatTick: number;
  /** The latest read round. */
  round: number;
  /** When the latest rounds were opened: the first of each tick, as long as promises may count from then on. */
  readonly roundTicks: RoundTick[];
  reads: LeaderRead[];
  readQuorum: ReadQuorum | undefined;
  /**
   * A successor was told to campaign at once. That message may arrive at any time, so this leader has no lease for the
   * rest of its term.
   */
  isLeaseForfeited: boolean;
  transfer: LeadershipTransfer | undefined;
}

export interface RoundTick {
  readonly round: number;
  readonly tick: number;
}

/** The voters that were first to confirm the latest round that went to all followers. With the leader they are a quorum. */
export interface ReadQuorum {
  readonly followers: readonly NodeId[];
  /** The commit index at that time. */
  readonly committed: LogIndex;
  /** While a round waits for these followers: when the leader asks all of them instead. */
  deadlineTick: number | undefined;
}

export type ReadOrigin =
  | { readonly kind: "local"; readonly token: Token }
  | { readonly kind: "remote"; readonly from: NodeId; readonly requestId: number };

export interface LeaderRead {
  readonly origin: ReadOrigin;
  /** The round that proves that this node still led after the read arrived; set when that round is opened. */
  round: number | undefined;
  /** The commit index when the read arrived; set once this term has committed an entry. */
  readIndex: LogIndex | undefined;
}

export interface LeadershipTransfer {
  readonly token: Token | undefined;
  readonly target: NodeId;
  readonly deadlineTick: number;
  /** The target was told to campaign. */
  isSent: boolean;
}
