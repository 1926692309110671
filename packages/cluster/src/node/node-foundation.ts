import type { CommandResult, NodeId, NodeRecord } from "@aspenjs/api";
import { selectAddresses } from "@aspenjs/api/internal";
import type { NodeIdentity } from "@aspenjs/data-directory";
import type { RaftNode } from "@aspenjs/raft";
import type { BackgroundFaults } from "../background-faults.ts";
import type { ReferencedBlobs } from "../blobs/referenced-blobs.ts";
import type { Crowd } from "../clients/crowd.ts";
import type { ComparisonPoint } from "../comparison/comparison-point.ts";
import type { CopyRoster } from "../membership/copy-roster.ts";
import type { NodeConfig } from "../node-config.ts";
import type { KnownPeers } from "../peers/known-peers.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import type { LogClock } from "../replication/log-clock.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import type { TermGate } from "../time/term-gate.ts";
import type { NextApply } from "./next-apply.ts";
import type { AspenNodeParts } from "./node-parts.ts";

/** What the features of a node are created from. */
export interface NodeFoundation extends AspenNodeParts {
  readonly nodeId: NodeId;
  readonly identity: NodeIdentity;
  readonly config: NodeConfig;
  readonly raft: RaftNode<CommandResult>;
  readonly logClock: LogClock;
  readonly gate: TermGate;
  readonly space: SpaceGuard;
  readonly faults: BackgroundFaults;
  readonly roster: CopyRoster;
  readonly crowd: Crowd;
  readonly nextApply: NextApply;
  readonly comparisonPoint: ComparisonPoint;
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
