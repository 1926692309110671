import type { InstanceRoster } from "./instance-roster.ts";
import type { KnownPeers } from "./known-peers.ts";

/** What a node knows of other nodes, beyond the membership that Raft keeps. */
export interface PeerRecords {
  readonly roster: InstanceRoster;
  /** `undefined` on a node without discovery. */
  readonly knownPeers: KnownPeers | undefined;
}
