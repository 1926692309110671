import type { NodeId } from "../membership/node-record.ts";
import type { ValueBlob } from "./value-blob.ts";

/** How much of a blob a node has. */
export const BLOB_STATES = ["absent", "partial", "complete"] as const;
/** Whether a node has all of a blob, a part of it, or nothing. */
export type BlobState = (typeof BLOB_STATES)[number];

/** A blob as the answering node knows it. */
export interface StoredBlob extends ValueBlob {
  /** The keys that name it. 0: it was added, or released, a moment ago. */
  readonly keyCount: number;
  /** On the answering node. */
  readonly state: BlobState;
}

/** How much of a blob one member has. */
export interface BlobCopy {
  readonly nodeId: NodeId;
  /** `undefined`: the node does not answer. */
  readonly state: BlobState | undefined;
}

/** How many keys refer to a blob, and which members have it. */
export interface StoredBlobStatus extends ValueBlob {
  readonly keyCount: number;
  /** One for each member. */
  readonly copies: readonly BlobCopy[];
}

/** How far a node is with a comparison of its blobs with their hashes that a client has asked for. */
export interface BlobVerification {
  readonly isRunning: boolean;
  readonly verifiedBytes: number;
  /** 0: no client has asked since the node started, or it has no blobs. */
  readonly totalBytes: number;
  /** The node fetches their damaged parts from other members. */
  readonly damagedBlobs: number;
}

/** What one member found when it compared its blobs with their hashes. */
export interface MemberBlobVerification {
  readonly nodeId: NodeId;
  /** `undefined`: the node does not answer, or has an earlier release. */
  readonly verification: BlobVerification | undefined;
}

/** What a collection of garbage did on one node. */
export interface BlobCollection {
  readonly nodeId: NodeId;
  readonly removedBlobs: number;
  readonly removedBytes: number;
  readonly keptBlobs: number;
}
