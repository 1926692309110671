import type { NodeRecord } from "../membership/node-record.ts";

/**
 * The status of a node according to the leader:
 * - `starting`: a new member that has not reported to a leader yet
 * - `online`: it answers the leader
 * - `stopped`: it announced its shutdown and has not returned
 * - `offline`: it stopped answering without an announcement
 * - `removed`: a former member
 * - `unknown`: there is no leader, or the leader's release keeps no registry
 */
export const REGISTERED_STATUSES = ["starting", "online", "stopped", "offline", "removed", "unknown"] as const;
/** What the leader knows of a node. {@link REGISTERED_STATUSES} explains each value. */
export type RegisteredStatus = (typeof REGISTERED_STATUSES)[number];

/** The software of a node, as the node reports it. */
export interface NodeSoftware {
  /** For example `1.4.0`. */
  readonly release: string;
  /** Version of its data directory. */
  readonly dataVersion: number;
}

/** A member or former member in the replicated registry. For operators only: consensus decides about membership. */
export interface RegisteredNode extends NodeRecord {
  readonly status: RegisteredStatus;
  /** `undefined` when the node has never reported it. */
  readonly software: NodeSoftware | undefined;
  /** By the leader's wall clock. Up to a minute old for a node that is online. */
  readonly lastSeenWallMs: number | undefined;
}
