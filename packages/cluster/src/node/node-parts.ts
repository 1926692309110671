import type {
  Clock,
  KeyValueStateMachine,
  Logger,
  LogStore,
  NodeSoftware,
  PeerId,
  Random,
  Transport,
} from "@aspenjs/api";
import type { BlobStore } from "@aspenjs/blobs";
import type { IdentityStore, SecretStore } from "@aspenjs/data-directory";
import type { RaftFailure, RaftListener } from "@aspenjs/raft";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import type { DocumentFiles } from "../documents/document-files.ts";
import type { TraceStep } from "../replication/trace-step.ts";
import type { ObservationParts } from "../observation/node-observer.ts";
import type { NodeDiscovery } from "../peers/known-peers.ts";
import type { DiskUsage } from "../space/space-budget.ts";

/**
 * What a node is made of. It owns the transport, the log store and the state machine, and closes them when it stops.
 */
export interface AspenNodeParts {
  readonly transport: Transport;
  /** The gate that the transport was created with. */
  readonly directory: PeerDirectory;
  readonly logStore: LogStore;
  readonly stateMachine: KeyValueStateMachine;
  /** The content of large values. Without it the cluster refuses them. */
  readonly blobStore?: BlobStore | undefined;
  /** Copies of documents. Without it the node refuses to have any. */
  readonly documentFiles?: DocumentFiles | undefined;
  /** Without it the node keeps no reserve of disk space and no quota. */
  readonly measureDisk?: (() => Promise<DiskUsage>) | undefined;
  readonly identityStore: IdentityStore;
  readonly secrets: SecretStore;
  readonly clock: Clock;
  /**
   * The source of log time, for a node that is alone in a test. Its leases end without a grace, and it answers
   * keep-alives at once. @internal
   */
  readonly testClock?: Pick<Clock, "nowMs"> | undefined;
  /** Clients on this machine have outlived the last run of the node, and may hold leases. @internal */
  readonly isTakeover?: boolean | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Finds peers. Without it the node knows only the addresses that the cluster has recorded. */
  readonly discovery?: NodeDiscovery | undefined;
  /** Without it the node does not observe its peers, and sends only what consensus and clients need. */
  readonly observation?: ObservationParts | undefined;
  /** What the node registry says that this node runs. Without it the node takes no part in keeping the registry. */
  readonly software?: NodeSoftware | undefined;
  /** Relays that this node is reached through. They must know the node before it belongs to a cluster. */
  readonly relayIds?: readonly PeerId[] | undefined;
  /** The node has stopped by itself: a disk failed, or an invariant broke. Find out why before you start it again. */
  readonly onFailed?: (failure: RaftFailure) => void;
  /** The node has stopped and closed its stores, so that another process may open them. */
  readonly onClosed?: () => void;
  /** Wraps each write from its proposal until it is committed and applied here. Without it a write costs nothing more. */
  readonly traceStep?: TraceStep | undefined;
  /** Gets the events of consensus, for tools and simulations. */
  readonly observer?: RaftListener;
}
