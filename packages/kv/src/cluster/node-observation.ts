import type { NodeId } from "@aspenjs/ports";
import type { PeerContact } from "./peer-contact.ts";

/** The ratings for the difference between two wall clocks, by the limits of the node that compares them. */
export const CLOCK_STANDINGS = ["steady", "drifting", "alarming"] as const;
/** How the difference between two nodes' wall clocks compares with the configured bounds. */
export type ClockStanding = (typeof CLOCK_STANDINGS)[number];

/** A peer's wall clock compared with that of the observing node. Correctness never depends on wall clocks. */
export interface PeerClock {
  /** How far the peer's clock is ahead. The error is at most half of the round trip. */
  readonly offsetMs: number;
  readonly roundTripMs: number;
  /** The number of comparisons that these averages come from. */
  readonly exchanges: number;
  readonly standing: ClockStanding;
}

/** Whether a node reaches another one, and how far their clocks are apart. */
export interface PeerObservation {
  readonly nodeId: NodeId;
  readonly contact: PeerContact;
  /** The time since `contact` last changed. */
  readonly contactAgeMs: number;
  /** The comparison of the peer's clock with this node's, or `undefined` before the first one. */
  readonly clock: PeerClock | undefined;
  /** Whether the connection passes through a relay. It is absent without a connection, or if the node does not report links. */
  readonly link?: "direct" | "relayed";
}

/**
 * Whether another member can reach this node at its announced addresses. A node behind a router cannot test this by
 * itself.
 */
export interface OwnReach {
  /** The member that tried to dial this node. */
  readonly nodeId: NodeId;
  /** The time since the attempt. */
  readonly ageMs: number;
  readonly addresses: readonly { readonly address: string; readonly contact: PeerContact }[];
}

/** How much more data a node can store. */
export interface NodeSpace {
  /**
   * `full`: the cluster rejects writes that add data. `reclaiming`: the node shrinks its log and WAL, and such writes
   * may have to wait.
   */
  readonly status: "ok" | "reclaiming" | "full";
  /** Whether the disk's reserve or the quota is the limit that the node has reached, or is closer to. */
  readonly limit: "reserve" | "quota";
  /** Free disk space that data must not take. */
  readonly reserveBytes: number;
  /** Free disk space beyond the reserve, after accepted writes are stored. Negative inside the reserve. */
  readonly roomBytes: number;
  /** The storage quota and its use, or `undefined` if the node has no quota. */
  readonly quota: { readonly quotaBytes: number; readonly usedBytes: number } | undefined;
}

/** What a node observes of the other members and of its disk. For operators and alerts. */
export interface NodeObservation {
  readonly nodeId: NodeId;
  /** Free disk space for its log and state; `undefined` when unknown. */
  readonly diskAvailableBytes: number | undefined;
  /** The room for more data. It is present only if the node runs in this process and keeps a reserve of disk space. */
  readonly space?: NodeSpace;
  /** Empty on a node that does not observe its peers. */
  readonly peers: readonly PeerObservation[];
  /** `undefined` until another member has tried to reach this node. */
  readonly reach: OwnReach | undefined;
}
