import { BlobStore } from "@aspenjs/blobs";
import { MemoryCatalog, MemoryContentFiles } from "@aspenjs/blobs/internal";
import type { IdentityStore, NodeIdentity, SecretStore } from "@aspenjs/data-directory";
import { PeerBook } from "@aspenjs/discovery";
import type { NodeId, PeerId } from "@aspenjs/ports";
import type { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import { PeerDirectory } from "../core/network/peer-directory.ts";
import { DRIFT_BOUNDS_DEFAULT } from "../core/observation/clock-estimate.ts";
import { MemorySecretStore } from "../core/secrets/secret-store.ts";
import { NODE_CONFIG_DEFAULTS, type NodeConfig } from "../foundation/node-config.ts";
import type { AspenNodeParts } from "../foundation/node-parts.ts";
import { MemoryDocumentFiles } from "./memory-document-files.ts";

/** The parts that `MemoryStorage` does not provide, because their own packages have in-memory implementations. */
type Ports = "backups" | "transport" | "logStore" | "stateMachine" | "random" | "logger";
type Hooks =
  | "testClock"
  | "isTakeover"
  | "willBeTakenOver"
  | "relayIds"
  | "storageGuard"
  | "onFailed"
  | "onClosed"
  | "traceStep"
  | "observer";

const DISK_BYTES = 2 ** 40;
const NO_FILES = { totalBytes: DISK_BYTES, walBytes: 0, snapshotBytes: 0, incomingBytes: 0, documentBytes: 0 };

/** What a node stores besides its log and state, in memory. It outlives the node, as a directory does. */
export class MemoryStorage implements IdentityStore {
  readonly identity: NodeIdentity;
  founding: string | undefined;
  secrets: SecretStore;
  documents = new MemoryDocumentFiles();
  blobs = { catalog: new MemoryCatalog(), files: new MemoryContentFiles() };
  availableBytes = DISK_BYTES;

  constructor(nodeId: NodeId, peerId: PeerId, secret: ClusterSecret, clusterId = clusterIdOf(secret)) {
    this.identity = { nodeId, peerId, storeId: peerId, clusterId };
    this.secrets = new MemorySecretStore(secret);
  }

  async recordFounding(digest: string): Promise<void> {
    this.founding = digest;
  }

  /**
   * Returns the parts for one run of a node. Because of the `satisfies` below, a new optional part of a node does not
   * compile until it is added here.
   */
  open(clock: Clock, { blobGraceMs: graceMs = NODE_CONFIG_DEFAULTS.blobGraceMs }: Partial<NodeConfig> = {}) {
    const book = new PeerBook({ clusterId: this.identity.clusterId, clock });
    return {
      clock,
      directory: new PeerDirectory(),
      identityStore: this as IdentityStore,
      secrets: this.secrets,
      blobStore: new BlobStore({
        ...this.blobs,
        wallMs: () => clock.wallMs(),
        options: { graceMs, references: () => [] },
      }),
      documentFiles: this.documents,
      measureDisk: async () => ({ ...NO_FILES, availableBytes: this.availableBytes }),
      observation: { driftBounds: DRIFT_BOUNDS_DEFAULT, diskAvailableBytes: async () => this.availableBytes },
      discovery: { book, sources: [], greet: () => {}, close: async () => {} },
      software: { release: "memory", dataVersion: 3 },
    } satisfies Required<Omit<AspenNodeParts, Ports | Hooks>>;
  }
}
