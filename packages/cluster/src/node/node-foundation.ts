import type { CommandResult, NodeRecord } from "@aspenjs/api";
import { selectAddresses } from "@aspenjs/api/internal";
import type { RaftNode } from "@aspenjs/raft";
import type { Crowd } from "../clients/crowd.ts";
import type { ReferencedBlobs } from "../blobs/referenced-blobs.ts";
import type { StateComparison } from "../comparison/state-comparison.ts";
import type { NodeConfig } from "../node-config.ts";
import type { KnownPeers } from "../peers/known-peers.ts";
import type { LogClock } from "../replication/log-clock.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import type { AspenNodeParts } from "./node-parts.ts";

/** What the services of a node are created from. */
export interface NodeFoundation extends AspenNodeParts {
  readonly config: NodeConfig;
  readonly raft: RaftNode<CommandResult>;
  readonly logClock: LogClock;
  readonly space: SpaceGuard;
  readonly crowd: Crowd;
  readonly comparison?: StateComparison;
  readonly state: ConsensusGateway;
  readonly blobs: ReferencedBlobs | undefined;
  readonly knownPeers: KnownPeers | undefined;
  /** Has the transport connect to all members, at their latest addresses. */
  readonly dialMembers: () => void;
}

export function isInitialized({ raft }: Pick<NodeFoundation, "raft">): boolean {
  return raft.view.last.index > 0;
}

/** This node, as other nodes name it in `init` and `addLearner`. */
export function recordOf({
  identityStore,
  transport,
}: Pick<NodeFoundation, "identityStore" | "transport">): NodeRecord {
  const { nodeId, peerId } = identityStore.identity;
  // A node that listens on all interfaces of a host for containers has more addresses than a record holds.
  return { nodeId, peerId, addresses: selectAddresses(transport.addresses) };
}
