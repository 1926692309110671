import type { NodeId } from "../membership/node-record.ts";
import type { NodeSpace } from "./node-observation.ts";

/** Blobs since the start of a node. */
export interface BlobRepairs {
  /** The node fetches their damaged parts from other members. */
  readonly damagedBlobs: number;
  /** Those among them that are whole again. */
  readonly repairedBlobs: number;
}

/** What a node has found out about its own copy of the data. */
export interface StateCheck extends BlobRepairs {
  readonly nodeId: NodeId;
  /**
   * The first damage that the node has found, in words. It leaves leading to other voters then, and reads of damaged keys
   * to other nodes. `undefined`: none so far.
   */
  readonly damage: string | undefined;
  /** Only if the caller has asked for details, and the release of the node has them. */
  readonly details?: StateDetails;
}

/** The results of a node's own checks. Counts begin at the start of the node. */
export interface StateDetails {
  /** Comparisons in which the state of this node was that of a majority of the voters. */
  readonly matchedComparisons: number;
  /** Comparisons in which it differed from that of a majority. */
  readonly failedComparisons: number;
  /** How often a snapshot of another member has replaced its damaged or differing state. */
  readonly stateRepairs: number;
  /** Members whose state differs from this node's, while no majority shows which is right. */
  readonly disputedWith: readonly NodeId[];
  /** Large values that keys name, and that no member has. */
  readonly lostValues: number;
  /** The first of those keys that the caller may read. */
  readonly lostKeys: readonly string[];
  /** `undefined` if the node does not measure its disk. */
  readonly space?: NodeSpace | undefined;
  /**
   * Background tasks that currently fail because of damage or a disk fault, and the check for a second cluster while it
   * finds one. Left out if there are none. The reason may name documents, so it is empty for a ticket with key prefixes.
   */
  readonly failingTasks?: readonly { readonly task: string; readonly reason: string }[];
}
