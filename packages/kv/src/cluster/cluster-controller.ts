import type { ClusterState, LeaderInfo, LogId, NodeId, NodeMetrics, NodeRecord } from "@aspenjs/ports";
import type { CallOptions } from "../call-options.ts";

/** Whether adding a learner also waits until it has caught up. */
export interface AddLearnerOptions extends CallOptions {
  /** Resolves only when the learner is near enough to the end of the log to be promoted. */
  readonly waitForCatchUp?: boolean;
}

/** Which voter a promoted learner replaces, and whether its health is checked first. */
export interface PromoteLearnerOptions extends CallOptions {
  /** A voter that is removed in the same membership change. */
  readonly replace?: NodeId;
  /** Skips the checks of lag and health. The checks that keep the cluster safe remain. */
  readonly force?: boolean;
}

/** Whether voters that a change leaves out stay in the cluster as learners. */
export interface ChangeMembershipOptions extends CallOptions {
  readonly retainRemovedAsLearners?: boolean;
}

/**
 * Changes and reads the membership and the leadership of a cluster. Changes go through consensus, and their methods
 * resolve when the change is committed. Rejects with `AspenError`.
 */
export interface ClusterController {
  /** Succeeds once per cluster; fails with `already_initialized` afterwards. */
  init(members: readonly NodeRecord[], options?: CallOptions): Promise<ClusterState>;
  addLearner(node: NodeRecord, options?: AddLearnerOptions): Promise<ClusterState>;
  promoteLearner(nodeId: NodeId, options?: PromoteLearnerOptions): Promise<ClusterState>;
  /** Replaces the set of voters by any other, with joint consensus. Every id must be that of a member. */
  changeMembership(voters: readonly NodeId[], options?: ChangeMembershipOptions): Promise<ClusterState>;
  removeNode(nodeId: NodeId, options?: CallOptions): Promise<ClusterState>;
  /**
   * Hands leadership to the given voter, by default the most up-to-date one. Resolves with the id of the new leader.
   */
  transferLeadership(nodeId?: NodeId, options?: CallOptions): Promise<NodeId>;
  currentState(options?: CallOptions): Promise<ClusterState>;
  /** Metrics of the answering node. */
  getMetrics(options?: CallOptions): Promise<NodeMetrics>;
  /** Takes a snapshot on the answering node. Resolves with the last log id that the snapshot covers. */
  triggerSnapshot(options?: CallOptions): Promise<LogId>;
  getLeader(options?: CallOptions): Promise<LeaderInfo | undefined>;
}
