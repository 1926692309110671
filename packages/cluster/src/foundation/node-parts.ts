// The inputs of the two steps that build a node: `add-consensus.ts` takes `AspenNodeParts`, and `add-features.ts` takes
// `NodeFoundation`.
import type { BlobStore } from "@aspenjs/blobs";
import type { IdentityStore, NodeIdentity, SecretStore } from "@aspenjs/data-directory";
import type { CommandResult, KeyValueStateMachine, NodeSoftware } from "@aspenjs/kv";
import type { LogStore, NodeId, NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import { selectAddresses } from "@aspenjs/ports/internal";
import type { RaftFailure, RaftListener, RaftNode } from "@aspenjs/raft";
import type { Clock, Logger, Random } from "@aspenjs/runtime";
import type { ClientLoad } from "../core/network/client-load.ts";
import type { PeerDirectory } from "../core/network/peer-directory.ts";
import type { ObservationParts } from "../core/observation/node-observer.ts";
import type { ComparisonPoint } from "../core/replication/comparison-point.ts";
import type { ConsensusGateway } from "../core/replication/consensus-gateway.ts";
import type { LogClock } from "../core/replication/log-clock.ts";
import type { NextApply } from "../core/replication/next-apply.ts";
import type { TermGate } from "../core/replication/term-gate.ts";
import type { WriteFence } from "../core/replication/write-fence.ts";
import type { TraceStep } from "../core/replication/trace-step.ts";
import type { DiskUsage } from "../core/space/space-budget.ts";
import type { SpaceGuard } from "../core/space/space-guard.ts";
import type { StorageGuard, StorageWatch } from "../core/space/storage-watch.ts";
import type { BackgroundFaults } from "../tasks/background-faults.ts";
import type { BackgroundShare } from "../tasks/background-share.ts";
import type { BackupParts } from "./backup-parts.ts";
import type { DocumentFiles } from "./document-files.ts";
import type { NodeConfig } from "./node-config.ts";
import type { NodeDiscovery } from "./node-discovery.ts";

/**
 * The parts that a node is made of. The node owns the transport, the log store and the state machine, and closes them
 * when it stops.
 */
export interface AspenNodeParts {
  readonly transport: Transport;
  /** The same `PeerDirectory` that the transport was given as its gate, which decides what each peer may use. */
  readonly directory: PeerDirectory;
  readonly logStore: LogStore;
  readonly stateMachine: KeyValueStateMachine;
  /** Stores the content of large values. Without it the cluster rejects them. */
  readonly blobStore?: BlobStore | undefined;
  /** Stores this node's replicas of documents. Without it the node rejects all requests about documents. */
  readonly documentFiles?: DocumentFiles | undefined;
  /** Measures the disk. Without it the node keeps no reserve of disk space and no quota. */
  readonly measureDisk?: (() => Promise<DiskUsage>) | undefined;
  /** Notices that the data directory is gone. @internal */
  readonly storageGuard?: StorageGuard | undefined;
  /** The destination and settings for automatic backups. Without them the node makes none. @internal */
  readonly backups?: BackupParts | undefined;
  readonly identityStore: IdentityStore;
  readonly secrets: SecretStore;
  readonly clock: Clock;
  /**
   * The source of log time, for a node that is alone in a test. Its leases end without a grace, and it
   * responds to keep-alives at once. @internal
   */
  readonly testClock?: Pick<Clock, "nowMs"> | undefined;
  /** Whether clients on this machine have outlived the last run of the node, and so may still hold leases. @internal */
  readonly isTakeover?: boolean | undefined;
  /** Asks whether another process will run this node next, which ends a hand-over that is held up. @internal */
  readonly willBeTakenOver?: (() => Promise<boolean>) | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Finds peers. Without it the node knows only the addresses that the cluster has recorded. */
  readonly discovery?: NodeDiscovery | undefined;
  /**
   * Lets the node check the health and the clocks of its peers. Without it the node sends only what consensus and
   * clients need.
   */
  readonly observation?: ObservationParts | undefined;
  /**
   * The release that this node reports to the node registry. Without it the node takes no part in keeping the registry.
   */
  readonly software?: NodeSoftware | undefined;
  /**
   * The relays through which this node is reached. The node proves the secret to them even before it belongs to a
   * cluster.
   */
  readonly relayIds?: readonly PeerId[] | undefined;
  /**
   * Called when the node has stopped by itself, because a disk failed or an invariant broke. Find out why before you
   * start it again.
   */
  readonly onFailed?: (failure: RaftFailure) => void;
  /** Called when the node has stopped and closed its stores, so that another process may open them. */
  readonly onClosed?: () => void;
  /**
   * Wraps each write for tracing, from its proposal until it is committed and applied here. If it is left out, tracing
   * costs nothing.
   */
  readonly traceStep?: TraceStep | undefined;
  /** Gets the events of consensus, for tools and simulations. */
  readonly observer?: RaftListener;
}

/** What the features of a node are created from. */
export interface NodeFoundation extends AspenNodeParts {
  readonly nodeId: NodeId;
  readonly identity: NodeIdentity;
  readonly config: NodeConfig;
  readonly raft: RaftNode<CommandResult>;
  readonly logClock: LogClock;
  readonly gate: TermGate;
  readonly space: SpaceGuard;
  readonly storageWatch: StorageWatch;
  readonly faults: BackgroundFaults;
  readonly background: BackgroundShare;
  readonly clientLoad: ClientLoad;
  readonly nextApply: NextApply;
  readonly comparisonPoint: ComparisonPoint;
  readonly state: ConsensusGateway;
  /** As `state`, for the writes of clients, which must pass `fence`. */
  readonly clientState: ConsensusGateway;
  readonly fence: WriteFence;
  /** Makes the transport connect to all members, at their latest addresses. */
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
  // The addresses are trimmed, because a node that listens on all interfaces of a container host has more than a record
  // can hold.
  return { nodeId, peerId, addresses: selectAddresses(transport.addresses) };
}
