import type { NodeSoftware } from "@aspenjs/kv";
import type { NodeId, NodeRecord, Transport } from "@aspenjs/ports";
import type { LogFields, Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import type { BlobStore } from "@aspenjs/blobs";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import { clientTicketBytes, ClusterSecret, encodeClientTicket, type ClientTicket } from "@aspenjs/protocol";
import { clusterIdOf, KEYS_WITHOUT_BACKUP } from "@aspenjs/protocol/internal";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import type { BackupParts } from "../src/foundation/backup-parts.ts";
import type { NodeConfig } from "../src/foundation/node-config.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { createAspenNode } from "../src/node/add-consensus.ts";
import type { ObservationParts } from "../src/core/observation/node-observer.ts";
import type { TraceStep } from "../src/core/replication/trace-step.ts";
import type { DiscoveryWithSettings } from "../src/membership/peers/known-peers.ts";
import type { MemoryDocumentFiles } from "../src/memory/memory-document-files.ts";
import { MemoryStorage } from "../src/memory/memory-storage.ts";

/** What survives the end of a process. */
interface NodeDisks {
  readonly storage: MemoryStorage;
  readonly log: MemoryDisk;
  readonly state: MemoryStateDisk;
}

export interface NodeOverrides {
  /** With disks that are kept, it replaces all secrets that the node has stored. */
  readonly secret?: ClusterSecret;
  readonly peerId?: string;
  readonly config?: Partial<NodeConfig>;
  readonly discovery?: Partial<DiscoveryWithSettings>;
  readonly observation?: ObservationParts;
  readonly traceStep?: TraceStep;
  readonly backups?: BackupParts;
  readonly logDisk?: MemoryDisk;
  /** Switches the node registry on, whose writes take revisions at times that a test does not control. */
  readonly software?: NodeSoftware;
  /** The node stores no large values. */
  readonly hasNoBlobs?: boolean;
  readonly hasNoDocuments?: boolean;
  /** By how much the node's wall clock is ahead of all others. */
  readonly wallAheadMs?: number;
  /** Uses the disks of an earlier node with this peer id. */
  readonly keepsDisks?: boolean;
  /** With disks that are kept: the node has to apply its whole log again. */
  readonly losesState?: boolean;
  /** With disks that are kept: the content of large values is gone. */
  readonly losesBlobs?: boolean;
}

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const FAST: Partial<NodeConfig> = { heartbeatMs: 50, electionMsMin: 400, electionMsMax: 800, failoverMsMax: 60 };
export const BLOB_GRACE_MS = 5_000;
const CHECK_PERIOD_MS = 50;
const CHECKS_MAX = 600;

export interface LogLine {
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

/**
 * Whole nodes and real clients over memory ports. Their time is virtual, and passes as fast as their events can be
 * processed: a test that waits for an election timeout takes milliseconds.
 */
export class MemoryCluster {
  readonly clock = createVirtualClock();
  readonly random: SeededRandom;
  readonly secret: ClusterSecret;
  readonly network: MemoryNetwork;
  readonly nodes = new Map<NodeId, AspenNode>();
  readonly lines: LogLine[] = [];
  readonly #clients: AspenClient[] = [];
  /** Includes nodes that another one replaced in `nodes`. */
  readonly #started: AspenNode[] = [];
  readonly #disks = new Map<string, NodeDisks>();
  readonly #blobStores = new Map<NodeId, BlobStore>();
  #clientCount = 0;
  #timePasses = false;

  constructor(seed = 1) {
    this.random = new SeededRandom(seed);
    this.secret = ClusterSecret.generate(this.random);
    this.network = createMemoryNetwork({ clock: this.clock, random: this.random });
  }

  /** Call it in the test's clean-up. */
  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all(this.#started.map((node) => node.stop()));
    this.#timePasses = false;
  }

  pass(delayMs: number): Promise<void> {
    this.#letTimePass();
    return new Promise((resolve) => void this.clock.setTimer(delayMs, resolve));
  }

  /** Repeats the check until it no longer throws. @throws the last failure */
  async eventually(check: () => unknown): Promise<void> {
    for (let checks = 1; ; checks += 1) {
      try {
        await check();
        return;
      } catch (error) {
        if (checks === CHECKS_MAX) throw error;
      }
      await this.pass(CHECK_PERIOD_MS);
    }
  }

  async startNode(nodeId: NodeId, overrides: NodeOverrides = {}): Promise<AspenNode> {
    this.#letTimePass();
    const peerId = overrides.peerId ?? `peer-${nodeId}`;
    const disks = this.#disksOf(nodeId, peerId, overrides);
    const opened = await createMemoryLogStore({ storeId: peerId, disk: disks.log });
    assert(opened.kind === "opened", "a memory log store opens");
    const config = { ...FAST, blobGraceMs: BLOB_GRACE_MS, ...overrides.config };
    const clock = { ...this.clock, wallMs: () => this.clock.wallMs() + (overrides.wallAheadMs ?? 0) };
    const parts = disks.storage.open(clock, config);
    this.#blobStores.set(nodeId, parts.blobStore);
    const created = await createAspenNode(
      {
        ...parts,
        transport: this.network.createTransport(peerId, { gate: parts.directory }),
        logStore: opened.store,
        stateMachine: createMemoryStateMachine({ disk: disks.state }),
        blobStore: overrides.hasNoBlobs === true ? undefined : parts.blobStore,
        documentFiles: overrides.hasNoDocuments === true ? undefined : parts.documentFiles,
        discovery: { ...parts.discovery, ...overrides.discovery },
        observation: "observation" in overrides ? overrides.observation : parts.observation,
        // The observation of a test says how much room there is.
        measureDisk: overrides.observation === undefined ? parts.measureDisk : undefined,
        software: overrides.software,
        traceStep: overrides.traceStep,
        backups: overrides.backups,
        random: this.random.child(peerId),
        logger: this.#logger({}),
      },
      config,
    );
    assert(created.kind === "created", "a node is created");
    await created.node.start();
    this.nodes.set(nodeId, created.node);
    this.#started.push(created.node);
    return created.node;
  }

  setAvailableBytes(nodeId: NodeId, availableBytes: number): void {
    const disks = this.#disks.get(`peer-${nodeId}`);
    if (disks === undefined) throw new Error(`node ${nodeId} has no disk`);
    disks.storage.availableBytes = availableBytes;
  }

  /** Stops the node, and starts it again with its disks. */
  async restartNode(nodeId: NodeId, overrides: NodeOverrides = {}): Promise<AspenNode> {
    await this.node(nodeId).stop();
    return this.startNode(nodeId, { ...overrides, keepsDisks: true });
  }

  /**
   * Simulates a crash: it restarts all nodes from what their logs and states hold at the instant of the call. Whatever
   * the old nodes write while they stop is discarded. `losesState` simulates a power cut before the state's first
   * flush.
   */
  async crash(overrides: NodeOverrides = {}): Promise<void> {
    const nodeIds = [...this.nodes.keys()];
    for (const nodeId of nodeIds) {
      const disks = this.#disks.get(`peer-${nodeId}`);
      assert(disks !== undefined, "the node was started");
      const [log, state] = [new MemoryDisk(), new MemoryStateDisk()];
      log.copyFrom(disks.log);
      state.replace(disks.state.bytes());
      this.#disks.set(`peer-${nodeId}`, { ...disks, log, state });
    }
    await Promise.all(nodeIds.map((nodeId) => this.node(nodeId).stop()));
    for (const nodeId of nodeIds) await this.startNode(nodeId, { ...overrides, keepsDisks: true });
  }

  /**
   * Gives a node new disks with the keys of a stopped one, as the only member of a new cluster, like a restore or a
   * recovery. Start it with `keepsDisks`. Granted leases are not copied.
   */
  async restore(from: NodeId, nodeId: NodeId): Promise<void> {
    const { table, state } = this.#disksOf(from, `peer-${from}`, { keepsDisks: true }).state.contents;
    const { lastApplied: last, revision, logTimeMs } = state.saved();
    const lastApplied = { term: last.term, index: Math.max(last.index, revision) + 1 };
    const peerId = `peer-${nodeId}`;
    const disks = this.#disksOf(nodeId, peerId, {});
    const opened = await createMemoryLogStore({ storeId: peerId, disk: disks.log });
    assert(opened.kind === "opened", "a memory log store opens");
    await opened.store.append({ hardState: { term: last.term, vote: undefined }, entries: [] });
    await opened.store.reset(lastApplied);
    await opened.store.close();
    const membership = {
      voters: [nodeId],
      outgoingVoters: [],
      learners: [],
      nodes: [{ nodeId, peerId, addresses: [] }],
    };
    const entries = table.heldEntries().filter(({ key }) => !KEYS_WITHOUT_BACKUP.includes(key));
    disks.state.found(entries, { lastApplied, membership, revision: lastApplied.index, logTimeMs, leases: [] });
  }

  /** Starts nodes that bootstrap a cluster. */
  form(...nodeIds: readonly NodeId[]): Promise<void> {
    return this.formWith({}, ...nodeIds);
  }

  async formWith(overrides: NodeOverrides, ...nodeIds: readonly NodeId[]): Promise<void> {
    for (const nodeId of nodeIds) await this.startNode(nodeId, overrides);
    await this.node(nodeIds[0] ?? 0).controller.init(this.records(nodeIds));
  }

  node(nodeId: NodeId): AspenNode {
    const node = this.nodes.get(nodeId);
    assert(node !== undefined, `node ${nodeId} runs`);
    return node;
  }

  records(nodeIds: readonly NodeId[]): readonly NodeRecord[] {
    return nodeIds.map((nodeId) => this.node(nodeId).record);
  }

  /** An administrator's ticket for all keys, unless overridden. */
  ticket(overrides: Partial<ClientTicket> = {}): string {
    const addresses = [...this.nodes.values()].flatMap((node) => node.addresses).slice(0, 16);
    const ticket: ClientTicket = {
      id: "11".repeat(16),
      clusterId: clusterIdOf(this.secret),
      addresses,
      access: "admin",
      keyPrefixes: [],
      expiresAtMs: undefined,
      ...overrides,
    };
    return encodeClientTicket(ticket, this.secret.ticketKey());
  }

  ticketBytes(): Uint8Array {
    const outcome = clientTicketBytes(this.ticket());
    assert(outcome.kind === "bytes", "the ticket is valid");
    return outcome.bytes;
  }

  async connect(ticket = this.ticket(), endpoint?: string): Promise<AspenClient> {
    return (await this.connectWithTransport(ticket, endpoint)).client;
  }

  async connectWithTransport(
    ticket: string,
    endpoint?: string,
  ): Promise<{ client: AspenClient; transport: Transport }> {
    this.#letTimePass();
    this.#clientCount += 1;
    const transport = this.network.createTransport(`client-${this.#clientCount}`, { gate: OPEN_GATE });
    await transport.start();
    const client = await connectClient({
      ticket,
      transport,
      ownsTransport: true,
      clock: this.clock,
      random: this.random.child(`client-${this.#clientCount}`),
      ...(endpoint === undefined ? {} : { endpoint }),
    });
    this.#clients.push(client);
    return { client, transport };
  }

  /**
   * Replaces the cluster secret, and returns an administrator with a ticket of the new one.
   * @param meanwhile runs while both secrets are valid
   */
  async rotateSecret(admin: AspenClient, meanwhile?: () => Promise<void>): Promise<AspenClient> {
    const secretName = (await admin.rotateSecret({ step: "look" })).rotation.current;
    await this.eventually(async () => {
      const { rotation } = await admin.rotateSecret({ step: "begin", secretName });
      assert(rotation.phase === "shared", "every member holds the new secret");
    });
    await meanwhile?.();
    const next = await this.connect(await admin.issueTicket({ access: "admin" }));
    await next.rotateSecret({ step: "finish", secretName });
    return next;
  }

  blobStoreOf(nodeId: NodeId): BlobStore {
    const store = this.#blobStores.get(nodeId);
    assert(store !== undefined, "the node stores large values");
    return store;
  }

  documentFilesOf(nodeId: NodeId): MemoryDocumentFiles {
    const files = this.#disks.get(`peer-${nodeId}`)?.storage.documents;
    assert(files !== undefined, "the node was started");
    return files;
  }

  /** A client that uses this node as long as it can. */
  connectTo(nodeId: NodeId, ticket = this.ticket()): Promise<AspenClient> {
    return this.connect(ticket, this.node(nodeId).addresses[0]);
  }

  /** Processes the next event in each turn of the event loop, so that all promises settle in between. */
  #letTimePass(): void {
    if (this.#timePasses) return;
    this.#timePasses = true;
    const processNext = (): void => {
      if (!this.#timePasses) return;
      this.clock.runNext();
      setImmediate(processNext);
    };
    processNext();
  }

  #disksOf(nodeId: NodeId, peerId: string, overrides: NodeOverrides): NodeDisks {
    const { secret, keepsDisks, losesState, losesBlobs } = overrides;
    const given = secret ?? this.secret;
    const before = keepsDisks === true ? this.#disks.get(peerId) : undefined;
    const empty = new MemoryStorage(nodeId, peerId, given);
    const storage = before?.storage ?? empty;
    if (losesBlobs === true) storage.blobs = empty.blobs;
    if (secret !== undefined) storage.secrets = empty.secrets;
    const disks: NodeDisks = {
      storage,
      log: before?.log ?? overrides.logDisk ?? new MemoryDisk(),
      state: (losesState === true ? undefined : before?.state) ?? new MemoryStateDisk(),
    };
    this.#disks.set(peerId, disks);
    return disks;
  }

  #logger(fields: LogFields): Logger {
    return {
      log: (level, message, more) => void this.lines.push({ level, message, fields: { ...fields, ...more } }),
      child: (more) => this.#logger({ ...fields, ...more }),
    };
  }
}
