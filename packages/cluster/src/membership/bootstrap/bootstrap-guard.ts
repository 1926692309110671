/** The role of a node in bootstrapping a cluster, according to what it knows of the other nodes. */
export type BootstrapRole =
  /** All expected nodes have responded, none has data, and this node would ask the others to agree. */
  | "initiator"
  /** All expected nodes have responded, none has data, and another node would ask the others to agree. */
  | "participant"
  /** Not all expected nodes have responded. */
  | "undecided"
  /** This node has data, or reaches a member. */
  | "none";

/** Keeps empty nodes from bootstrapping a cluster in place of one whose data is in a backup. */
export interface BootstrapGuard {
  /** Begins the checks. They end when the node belongs to a cluster. */
  start(role: () => BootstrapRole): void;
  /** Why no empty cluster may be bootstrapped now, if there is a reason. */
  readonly blockingReason: string | undefined;
}
