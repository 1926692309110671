import type { NodeRecord } from "@aspenjs/ports";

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
  /** The version number of the release, for example `1.4.0`. */
  readonly release: string;
  /** The format version of the node's data directory. */
  readonly dataVersion: number;
}

/** A member or former member in the replicated registry. For operators only: consensus decides about membership. */
export interface RegisteredNode extends NodeRecord {
  readonly status: RegisteredStatus;
  /** The node's release and data version, or `undefined` if it has never reported them. */
  readonly software: NodeSoftware | undefined;
  /**
   * When the leader last heard from the node, by the leader's wall clock. It may be a minute old for a node that is
   * online.
   */
  readonly lastSeenWallMs: number | undefined;
}
