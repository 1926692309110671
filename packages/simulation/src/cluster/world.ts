import type { KeyObject } from "node:crypto";
import type { Membership, NodeId } from "@aspenjs/ports";
import { assert, isError } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { NodeConfig } from "@aspenjs/cluster";
import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster/internal";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import type { StateLimits } from "@aspenjs/state-machine";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { limits, type TransportLimits } from "@aspenjs/transport";
import { VirtualStateDisk, type StateDisk } from "../disk/state-disk.ts";
import { watchRejections } from "../event-loop/rejections.ts";
import { NO_MESSAGE_FAULTS, type MessageCounts, type MessageFaults } from "../network/lossy-transport.ts";
import type { RouteQuality } from "../network/network-conditions.ts";
import { VirtualNetwork } from "../network/virtual-network.ts";
import type { ClusterObserver } from "../observation/cluster-observer.ts";
import { combineObservers, type ObserverMethods } from "../observation/combined-observer.ts";
import { Trace, type TraceLine, type Violation } from "../observation/trace.ts";
import { Overrides } from "../overrides.ts";
import { VirtualTime } from "../time/virtual-time.ts";
import { SimulatedClient } from "./simulated-client.ts";
import { SimulatedNode, type CrashKind, type DiskPace, type NodeEnvironment } from "./simulated-node.ts";

export interface WorldOptions {
  readonly seed: number;
  readonly config: Partial<NodeConfig>;
  /** Each process of a node adds one of these, picked at random, to `config`. Default: all have equal settings. */
  readonly processSettings?: readonly Partial<NodeConfig>[];
  readonly quality: RouteQuality;
  readonly pace: DiskPace;
  readonly driftPpmMax: number | undefined;
  readonly observers: readonly ClusterObserver[];
  /** Overrides limits of the state machine, on virtual disks only. */
  readonly stateLimits?: Partial<StateLimits> | undefined;
  /** What precedes the node id in a peer id. Default: `peer-`. @internal */
  readonly peerIdPrefix?: string | undefined;
  /** Creates the disk for a node's state machine. Default: a virtual disk in memory. */
  readonly createStateDisk?: ((nodeId: NodeId) => StateDisk) | undefined;
  readonly onTraceLine?: ((line: TraceLine) => void) | undefined;
}

const KIB = 1_024;
const CLUSTER_ID = "5".repeat(32);
/** The delay of a service manager before it restarts a failed service. */
const RESTART_US = 2_000_000;
const TICKET_ID = "1".repeat(32);

/**
 * A simulated cluster with its clients, network and time, created from one seed. It does nothing by itself: workload,
 * faults and scenarios act on it, and observers watch it. `compileHashFunctions` must have been awaited before.
 */
export class World {
  readonly time: VirtualTime;
  readonly trace: Trace;
  readonly random: SeededRandom;
  readonly network: VirtualNetwork;
  readonly nodes = new Map<NodeId, SimulatedNode>();
  readonly clients: SimulatedClient[] = [];
  readonly messageCounts: MessageCounts = { sent: 0, lost: 0, duplicated: 0, reordered: 0 };
  readonly deathCounts = { killed: 0, powerCut: 0, lostBatches: 0, tornWrites: 0 };
  readonly messageFaults = new Overrides<MessageFaults>(NO_MESSAGE_FAULTS);
  /** How far clocks may drift with leader leases. `undefined`: there are no leases, and no limit. */
  readonly driftPpmMax: number | undefined;
  /**
   * The transport's limits, scaled down so that a run reaches them, but large enough for the longest consensus message.
   * As in production, the stream window is much smaller than the outgoing queue. A stream that could fill the queue by
   * itself would be refused, and a snapshot longer than the queue would never arrive.
   */
  readonly transportLimits: TransportLimits = {
    ...limits,
    bodyBytesMax: 640 * KIB,
    outgoingBytesMax: 768 * KIB,
    controlBytesMax: 64 * KIB,
    streamChunkBytesMax: 256 * KIB,
    streamWindowBytes: 320 * KIB,
  };
  readonly config: NodeConfig;
  readonly #options: WorldOptions;
  readonly #ticketKey: KeyObject;
  readonly #environment: NodeEnvironment;
  readonly #writeListeners = new Set<(node: SimulatedNode) => void>();
  readonly #leaderListeners = new Set<(node: SimulatedNode) => void>();
  #violation: Violation | undefined;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.config = { ...NODE_CONFIG_DEFAULTS, ...options.config };
    this.driftPpmMax = options.driftPpmMax;
    this.random = new SeededRandom(options.seed);
    this.time = new VirtualTime(this.random.child("time"));
    this.trace = new Trace(() => this.time.nowUs, options.onTraceLine);
    this.network = new VirtualNetwork(this.time, this.random.child("network"), options.quality);
    const secret = ClusterSecret.generate(this.random.child("secret"));
    this.#ticketKey = secret.ticketKey();
    this.#environment = {
      time: this.time,
      network: this.network,
      trace: this.trace,
      secret,
      clusterId: CLUSTER_ID,
      observer: combineObservers([...options.observers, this.#createListeners()], (checker, error) =>
        this.failWith(checker, error),
      ),
      messageFaults: () => this.messageFaults.current,
      messageCounts: this.messageCounts,
      config: options.config,
      processSettings: options.processSettings ?? [],
      transportLimits: this.transportLimits,
      peerIdPrefix: options.peerIdPrefix,
      onBug: (who, error) => this.failWith("uncaught", error, `${who}: `),
      onFailed: (node) => this.time.after(RESTART_US, () => this.startAgain(node)),
    };
  }

  /** The quality of the network without faults. */
  get quality(): RouteQuality {
    return this.#options.quality;
  }

  /** The speed of a disk without faults. */
  get pace(): DiskPace {
    return this.#options.pace;
  }

  /** The first violation. It ends the run. */
  get violation(): Violation | undefined {
    return this.#violation;
  }

  fail(checker: string, message: string, stack?: string): void {
    if (this.#violation !== undefined) return;
    this.#violation = { checker, message, atUs: this.time.nowUs, ...(stack === undefined ? {} : { stack }) };
    this.trace.note("verdict", checker, message);
  }

  failWith(checker: string, error: unknown, prefix = ""): void {
    this.fail(checker, prefix + String(error), isError(error) ? error.stack : undefined);
  }

  /** Runs the work, and fails the run if a promise is rejected without a handler meanwhile. @internal */
  failOnRejections(work: () => Promise<void>): Promise<void> {
    return watchRejections((error) => this.failWith("uncaught", error, "unhandled rejection: "), work);
  }

  /** Calls the listener for each elected leader. Returns a function that removes the listener. */
  onLeader(listener: (node: SimulatedNode) => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  /** Calls the listener whenever a node writes entries to its log. Returns a function that removes the listener. */
  onLogWrite(listener: (node: SimulatedNode) => void): () => void {
    this.#writeListeners.add(listener);
    return () => this.#writeListeners.delete(listener);
  }

  /** Forwards events to all observers. */
  get observer(): ObserverMethods {
    return this.#environment.observer;
  }

  addNode(nodeId: NodeId): SimulatedNode {
    assert(!this.nodes.has(nodeId), "a node id is used once");
    const node = this.createNode(nodeId, `node ${nodeId}`);
    this.nodes.set(nodeId, node);
    return node;
  }

  /**
   * Creates a node without adding it to `nodes`, so faults do not reach it and it may duplicate a node id. @internal
   */
  createNode(nodeId: NodeId, label: string): SimulatedNode {
    const stateDisk = this.#options.createStateDisk?.(nodeId) ?? new VirtualStateDisk(this.#options.stateLimits);
    return new SimulatedNode(this.#environment, nodeId, this.random.child(label), stateDisk, this.#options.pace);
  }

  /** The effective membership of each node that knows one. */
  memberships(): readonly Membership[] {
    return [...this.nodes.values()].flatMap(({ membership }) => (membership === undefined ? [] : [membership]));
  }

  isMember(nodeId: NodeId): boolean {
    return this.memberships().some(({ nodes }) => nodes.some((record) => record.nodeId === nodeId));
  }

  /** The leader of the latest term. Older leaders may not have noticed yet that they were replaced. */
  get leader(): SimulatedNode | undefined {
    const leading = [...this.nodes.values()].filter(({ isLeading }) => isLeading);
    return leading.toSorted((left, right) => termOf(right) - termOf(left))[0];
  }

  node(nodeId: NodeId): SimulatedNode {
    const node = this.nodes.get(nodeId);
    assert(node !== undefined, `node ${nodeId} exists`);
    return node;
  }

  /** Reports an error that the check throws as a violation. */
  check(checker: string, check: () => void): void {
    try {
      check();
    } catch (error) {
      this.failWith(checker, error);
    }
  }

  endProcess(node: SimulatedNode, kind: CrashKind): void {
    const lost = node.crash(kind);
    if (lost === undefined) return;
    const { unsyncedBatches, keptBatches, isTorn } = lost;
    this.deathCounts[kind] += 1;
    this.deathCounts.lostBatches += unsyncedBatches - keptBatches;
    if (isTorn) this.deathCounts.tornWrites += 1;
    this.trace.note("life", node.name, `${kind}, ${keptBatches} of ${unsyncedBatches} unsynced batches are kept`);
  }

  /** Ends the process and keeps the node down. @returns a function that ends this outage and restarts the node */
  takeDown(node: SimulatedNode, kind: CrashKind): () => void {
    const end = node.outages.add(true);
    this.endProcess(node, kind);
    return () => {
      end();
      this.startAgain(node);
    };
  }

  /** Destroys the machine. */
  lose(node: SimulatedNode): void {
    this.endProcess(node, "powerCut");
    node.isDamaged = true;
    node.isLost = true;
    this.observer.onLost(node.nodeId);
  }

  /** Does nothing if the node runs, must stay down, is lost, or has refused to start because its log is corrupt. */
  startAgain(node: SimulatedNode): void {
    const { state } = node;
    if (node.isLost || !node.outages.isEmpty || state.kind === "up" || state.kind === "starting") return;
    if (state.kind === "failed" && state.fault.code === "corrupt") return;
    node.start();
  }

  /** Adds a client process. */
  addClient(name: string): SimulatedClient {
    const client = new SimulatedClient({
      name,
      time: this.time,
      network: this.network,
      random: this.random.child(`client ${name}`),
      ticket: () => this.#ticket(),
      onBug: (error) => this.#environment.onBug(name, error),
    });
    this.clients.push(client);
    return client;
  }

  #createListeners(): ClusterObserver {
    return {
      name: "listeners",
      onRole: (nodeId, role) => {
        if (role !== "leader") return;
        for (const listener of this.#leaderListeners) listener(this.node(nodeId));
      },
      onLogWrite: (nodeId, { entries }) => {
        if (entries.length === 0) return;
        for (const listener of this.#writeListeners) listener(this.node(nodeId));
      },
    };
  }

  #ticket(): string {
    const addresses = [...this.nodes.values()].map(({ peerId }) => this.network.addressOf(peerId)).slice(0, 16);
    return encodeClientTicket(
      { id: TICKET_ID, clusterId: CLUSTER_ID, addresses, access: "admin", keyPrefixes: [], expiresAtMs: undefined },
      this.#ticketKey,
    );
  }
}

function termOf({ node }: SimulatedNode): number {
  return node?.metrics().term ?? 0;
}

let compilation: Promise<void> | undefined;

/**
 * Compiles the WebAssembly hash functions, once per process. Otherwise the first run would wait for the compiler in the
 * middle of a simulated event.
 */
export function compileHashFunctions(): Promise<void> {
  compilation ??= useHashFunctions();
  return compilation;
}

async function useHashFunctions(): Promise<void> {
  const opened = await createMemoryLogStore({ storeId: "preparation" });
  if (opened.kind === "opened") await opened.store.close();
  const machine = createMemoryStateMachine();
  await machine.checksum();
  await machine.close();
}
