import type { LatencySummary, NodeId, Term } from "@aspenjs/ports";

/** A new leader, or the loss of one, as one node has noticed it. */
export interface LeaderChange {
  readonly term: Term;
  /** The new leader, or `undefined` if the node knew no leader from then on. */
  readonly leader: NodeId | undefined;
  /** The time since the change. */
  readonly ageMs: number;
}

/** What a node has done since its start. For operators. */
export interface NodeActivity {
  readonly nodeId: NodeId;
  readonly uptimeMs: number;
  /** Memory of the process; `undefined` when unknown. */
  readonly memoryBytes: number | undefined;
  /**
   * The client writes that this node has answered. The count includes all of them, and the latencies only recent ones.
   */
  readonly writes: LatencySummary;
  /**
   * The reads and queries that this node has answered. The count includes all of them, and the latencies only recent
   * ones.
   */
  readonly reads: LatencySummary;
  /** Open watches of clients. */
  readonly watchCount: number;
  /** The latest changes of leader, oldest first. */
  readonly leaderChanges: readonly LeaderChange[];
}
