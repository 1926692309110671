import type { NodeId, PeerId } from "@aspenjs/ports";

/**
 * The identity that a node creates at its first start. Only the cluster id can change, and only while the node has
 * no data.
 */
export interface NodeIdentity {
  readonly nodeId: NodeId;
  readonly peerId: PeerId;
  /**
   * Ties the identity to the node's log, because a node whose log was lost must not start again with the same identity.
   */
  readonly storeId: string;
  readonly clusterId: string;
}

/**
 * The value of `founding` for a node that has learned its cluster's id from a member. It keeps the node from
 * bootstrapping another cluster with that id.
 */
export const FOUNDING_LEARNED = "learned";

/** Keeps a node's identity across restarts. */
export interface IdentityStore {
  readonly identity: NodeIdentity;
  /** The digest of the initial membership with which this node has agreed to bootstrap a cluster, if it has. */
  readonly founding: string | undefined;
  /** Durably records that the node bootstraps a cluster with this membership. A node calls it at most once. */
  recordFounding(digest: string): Promise<void>;
  /**
   * Whether the node has neither learned an id nor begun to bootstrap a cluster. Otherwise only an empty node with
   * automatic backups calls `learnClusterId`.
   */
  readonly canLearnClusterId?: boolean;
  /**
   * Adopts the id of an existing cluster: changes `identity.clusterId` in place, and sets `founding` to "learned". Both
   * are durable when it resolves. Without this method, the node joins only a cluster with the id of its first start.
   */
  learnClusterId?(clusterId: string): Promise<void>;
}
