import type { NodeId } from "@aspenjs/ports";
import type { NodeSpace } from "./node-observation.ts";

/** Counts of the damaged blobs that a node has found since it started. */
export interface BlobRepairs {
  /** The number of blobs that were found damaged. The node fetches their damaged parts from other members. */
  readonly damagedBlobs: number;
  /** The number of damaged blobs that are intact again. */
  readonly repairedBlobs: number;
}

/** What a node has found out about its own replica of the data. */
export interface StateCheck extends BlobRepairs {
  readonly nodeId: NodeId;
  /**
   * A description of the first damage that the node has found, or `undefined` if there is none. A damaged node leaves
   * leadership to other voters, and reads of damaged keys to other nodes.
   */
  readonly damage: string | undefined;
  /**
   * The results of further checks. They are present only if the caller asked for them and the node's release has them.
   */
  readonly details?: StateDetails;
}

/** The results of a node's own checks. Counts begin at the start of the node. */
export interface StateDetails {
  /** The number of checksum comparisons in which this node's state matched that of a majority of the voters. */
  readonly matchedComparisons: number;
  /** The number of checksum comparisons in which this node's state differed from that of a majority. */
  readonly failedComparisons: number;
  /** How often a snapshot of another member has replaced its damaged or differing state. */
  readonly stateRepairs: number;
  /** Members whose state differs from this node's, while no majority shows which is right. */
  readonly disputedWith: readonly NodeId[];
  /** The number of large values that keys refer to, but whose content no member has. */
  readonly lostValues: number;
  /** The first keys whose large values are lost, limited to those that the caller may read. */
  readonly lostKeys: readonly string[];
  /** The node's room for more data, or `undefined` if it does not measure its disk. */
  readonly space?: NodeSpace | undefined;
  /**
   * Background tasks that currently fail because of damage or a disk fault, and the check for a second cluster while it
   * finds one. Left out if there are none. The reason may name documents, so it is empty for a ticket with key prefixes.
   */
  readonly failingTasks?: readonly { readonly task: string; readonly reason: string }[];
  /** The state of automatic backups. Left out if the node has no destination for them. */
  readonly backups?: BackupStatus;
  /** Where the node runs, what it waits for, and its load. Left out by a node that does not report them. */
  readonly node?: {
    /** The name of the node's host, as its operating system gives it. It is for display, and need not be unique. */
    readonly hostName: string | undefined;
    /** The host names of the other members that this node has met since its start, even if they are down now. */
    readonly peerHosts: readonly { readonly nodeId: NodeId; readonly hostName: string }[];
    /**
     * What the node waits for before it is a working member, such as an address that it cannot reach, or `undefined` if
     * it does not wait. The text is empty for a ticket with key prefixes.
     */
    readonly waitingFor: string | undefined;
    /** The connected clients that count towards the node's limit, which members and its own application do not. */
    readonly clientCount: number;
    /**
     * The stored keys, including expired keys that are not deleted yet. It is `undefined` for a ticket with key
     * prefixes. A node with much data may repeat an earlier count, as it may for `dataBytes`.
     */
    readonly keyCount: number | undefined;
    /** The size of the keys, large values, blobs and documents, as a quota counts it. `undefined` without a disk. */
    readonly dataBytes: number | undefined;
    /** Memory of the process; `undefined` when unknown. */
    readonly memoryBytes: number | undefined;
    /** How long the node has taken for the reads that it has answered without an error. */
    readonly readDurations: RequestDurations;
    /** How long the node has taken for the writes that it has answered without an error. */
    readonly writeDurations: RequestDurations;
  };
}

export type NodeSummary = NonNullable<StateDetails["node"]>;

/** A histogram of the durations of requests since the start of a node. */
export interface RequestDurations {
  readonly count: number;
  /** The sum of all durations, in whole milliseconds. */
  readonly sumMs: number;
  /** How many requests took at most `upToMs`, in ascending order. Each count includes those before it. */
  readonly buckets: readonly { readonly upToMs: number; readonly count: number }[];
}

/** What a node knows of the automatic backups of its cluster. */
export interface BackupStatus {
  /** The time from one backup to the next. */
  readonly everyMs: number;
  /**
   * The age of the last verified backup, or `undefined` if there is none. On a node other than the leader, it depends
   * on the wall clock.
   */
  readonly ageMs: number | undefined;
  /**
   * The state of the changes that follow the full backups. Left out by a node that cannot back up changes, and by a cluster
   * that stores none on purpose, such as a drill.
   */
  readonly changes?: {
    /**
     * The age of the oldest change that the destination is not known to have, or `undefined` if the node knows of none.
     * It counts from the node's start at the earliest.
     */
    readonly unstoredMs: number | undefined;
    /** Whether the destination has a full backup that the changes can follow. Otherwise a restore loses them. */
    readonly hasBase: boolean;
  };
  /** The node's tasks for backups that currently fail. The reason is empty for a ticket with key prefixes. */
  readonly failingTasks: readonly { readonly task: string; readonly reason: string }[];
}
