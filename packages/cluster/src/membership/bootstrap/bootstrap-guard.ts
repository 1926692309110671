/** The part that a node plays in founding a cluster, according to what it knows of the other nodes. */
export type FoundingPart =
  /** All expected nodes have answered, none has data, and this one would ask the others to agree. */
  | "founder"
  /** All expected nodes have answered, none has data, and another one would ask the others to agree. */
  | "cofounder"
  /** Not all expected nodes have answered. */
  | "undecided"
  /** This node has data, or reaches a member. */
  | "none";

/** Keeps empty nodes from founding a cluster in place of one whose data is in a backup. */
export interface FoundingGuard {
  /** Begins the checks. They end when the node belongs to a cluster. */
  start(part: () => FoundingPart): void;
  /** Why no empty cluster may be founded now, if there is a reason. */
  readonly obstacle: string | undefined;
}
