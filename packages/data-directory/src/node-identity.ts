import type { NodeId, PeerId } from "@aspenjs/api";

/** Made at a node's first start. Only the cluster id can change, once, before the node belongs to a cluster. */
export interface NodeIdentity {
  readonly nodeId: NodeId;
  readonly peerId: PeerId;
  /** Belongs to the node's log: a node whose log was lost must not start again with the same identity. */
  readonly storeId: string;
  readonly clusterId: string;
}

/** Stored instead of a digest, so that a node that knows of a cluster never founds another one with the same id. */
export const FOUNDING_LEARNED = "learned";

/** Keeps a node's identity across restarts. */
export interface IdentityStore {
  readonly identity: NodeIdentity;
  /** Digest of the founding membership that this node has agreed to, if it has. */
  readonly founding: string | undefined;
  /** Durable when it resolves. Called once in a node's lifetime. */
  recordFounding(digest: string): Promise<void>;
  /** Whether `learnClusterId` may be called: the node has neither learned an id nor begun to found a cluster. */
  readonly canLearnClusterId?: boolean;
  /**
   * Changes `identity.clusterId` in place, and sets `founding` to "learned", both at once. Durable when it resolves.
   * Without it, the node only joins a cluster that has the id of its first start.
   */
  learnClusterId?(clusterId: string): Promise<void>;
  /** The log may hold batches of writes from now on, so releases that do not know them must refuse to start. @internal */
  recordBatches?(): Promise<void>;
}
