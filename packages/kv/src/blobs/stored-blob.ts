import type { NodeId, ValueBlob } from "@aspenjs/ports";

/** How much of a blob a node has. */
export const BLOB_STATES = ["absent", "partial", "complete"] as const;
/** Whether a node has all of a blob, a part of it, or nothing. */
export type BlobState = (typeof BLOB_STATES)[number];

/** A blob as the answering node knows it. */
export interface StoredBlob extends ValueBlob {
  /**
   * The number of keys that refer to the blob. It is 0 if the blob was just added, or its last key was just removed.
   */
  readonly keyCount: number;
  /** How much of the blob the answering node has. */
  readonly state: BlobState;
}

/** How much of a blob one member has. */
export interface BlobCopy {
  readonly nodeId: NodeId;
  /** The state is `undefined` if the node does not answer. */
  readonly state: BlobState | undefined;
}

/** How many keys refer to a blob, and which members have it. */
export interface StoredBlobStatus extends ValueBlob {
  readonly keyCount: number;
  /** The state of the blob on each member. */
  readonly copies: readonly BlobCopy[];
}

/** A node's progress in checking its blobs against their hashes, after a client has asked for such a check. */
export interface BlobVerification {
  readonly isRunning: boolean;
  readonly verifiedBytes: number;
  /** The bytes to check. It is 0 if no client has asked since the node started, or if the node has no blobs. */
  readonly totalBytes: number;
  /** The number of blobs that did not match their hashes. The node fetches their damaged parts from other members. */
  readonly damagedBlobs: number;
}

/** What one member found when it compared its blobs with their hashes. */
export interface MemberBlobVerification {
  readonly nodeId: NodeId;
  /** The result is `undefined` if the node does not answer, or runs a release without this check. */
  readonly verification: BlobVerification | undefined;
}

/** What a garbage collection of blobs did on one node. */
export interface BlobCollection {
  readonly nodeId: NodeId;
  readonly removedBlobs: number;
  readonly removedBytes: number;
  readonly keptBlobs: number;
}
