import type { LogIndex, NodeId } from "@aspenjs/ports";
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
  /**
   * The sequence number of the write with this node's vote for itself. The vote counts once that write is durable (R1).
   */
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
  /** The number of the latest read round: a set of heartbeats by which the leader confirms that it still leads. */
  round: number;
  /**
   * When the recent read rounds were opened, for computing the lease. It has the first round of each tick, for as long
   * as a voter's promise may still count from it.
   */
  readonly roundTicks: RoundTick[];
  reads: LeaderRead[];
  readQuorum: ReadQuorum | undefined;
  /**
   * Whether a successor was told to campaign at once. That message may arrive at any time, so this leader has no lease
   * for the rest of its term.
   */
  isLeaseForfeited: boolean;
  transfer: LeadershipTransfer | undefined;
}

export interface RoundTick {
  readonly round: number;
  readonly tick: number;
}

/**
 * The fastest voters: those that first confirmed the last read round that went to all followers. With the leader they
 * are a quorum, so later rounds go only to them.
 */
export interface ReadQuorum {
  readonly followers: readonly NodeId[];
  /** The commit index when these followers were chosen. They are used only while the log ends at this index. */
  readonly committed: LogIndex;
  /**
   * The tick at which the leader stops waiting for these followers and asks all. It is `undefined` while no round
   * waits.
   */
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
  /** Whether the target was already told to campaign. */
  isSent: boolean;
}
