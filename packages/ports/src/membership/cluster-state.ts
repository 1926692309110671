import type { LogId, LogIndex, Term } from "../log/log-id.ts";
import type { Membership } from "./membership.ts";
import type { NodeRecord, NodeId } from "./node-record.ts";

/** The leader and the members of a cluster, as the answering node knows them. */
export interface ClusterState {
  readonly clusterId: string;
  readonly term: Term;
  readonly leader: NodeId | undefined;
  /** The members, each with the latest addresses that the answering node knows. */
  readonly membership: Membership;
  /** The log entry that holds `membership`. */
  readonly membershipLogId: LogId;
}

/** Which node leads, and where to reach it. */
export interface LeaderInfo {
  readonly nodeId: NodeId;
  readonly addresses: NodeRecord["addresses"];
}

/** All values of {@link NodeRole}. */
export const NODE_ROLES = ["learner", "follower", "preCandidate", "candidate", "leader"] as const;
/** What a node does in consensus. A `preCandidate` asks whether it could win before it starts an election. */
export type NodeRole = (typeof NODE_ROLES)[number];

/** What a leader knows of one follower. */
export interface PeerMetrics {
  readonly nodeId: NodeId;
  readonly matchIndex: LogIndex;
  readonly replication: "probe" | "replicate" | "snapshot";
  /** Milliseconds since the peer last answered; `undefined` when it has never answered. */
  readonly lastContactMs: number | undefined;
}

/** The median, 99th percentile and maximum of measured durations. */
export interface LatencySummary {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** One node's role, log positions and counters at one moment. */
export interface NodeMetrics {
  readonly nodeId: NodeId;
  readonly role: NodeRole;
  readonly term: Term;
  readonly vote: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly lastLogId: LogId;
  readonly committedIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly snapshotLogId: LogId;
  readonly purgedLogId: LogId;
  /** The replication progress of each peer. It is empty unless the node is the leader. */
  readonly peers: readonly PeerMetrics[];
  /** The time since a quorum last acknowledged this node as leader. It is `undefined` on other nodes. */
  readonly quorumAckAgeMs: number | undefined;
  readonly proposalsInFlight: number;
  readonly readsWaiting: number;
  readonly applyLatency: LatencySummary;
  readonly logWriteLatency: LatencySummary;
}
