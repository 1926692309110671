import {
  createAspenNode,
  type PeerDirectory,
  type AspenNode,
  type AspenNodeParts,
  type IdentityStore,
  type NodeConfig,
  type NodeDiscovery,
} from "@aspenjs/cluster";
import { MemoryStorage } from "@aspenjs/cluster/internal";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import type { LogStore, Membership, NodeId, NodeRecord, PeerId, StorageFault, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS, type ClusterSecret } from "@aspenjs/protocol";
import { decodeMessage, type RaftFailure } from "@aspenjs/raft";
import { AspenError, type LogFields, type Logger } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import { Endpoint, type TransportLimits } from "@aspenjs/transport";
import { decorate } from "../decorate.ts";
import { observeLogStore } from "../disk/observed-log-store.ts";
import { observeStateMachine } from "../disk/observed-state-machine.ts";
import type { StateDisk } from "../disk/state-disk.ts";
import { MachineClock } from "../machine/machine-clock.ts";
import { SimulatedProcess } from "../machine/simulated-process.ts";
import { createLossyTransport, type MessageCounts, type MessageFaults } from "../network/lossy-transport.ts";
import type { VirtualNetwork } from "../network/virtual-network.ts";
import type { ObserverMethods } from "../observation/combined-observer.ts";
import type { Trace } from "../observation/trace.ts";
import { Overrides } from "../overrides.ts";
import type { VirtualTime } from "../time/virtual-time.ts";

/** How long the disk operations of a node take, in microseconds. */
export interface DiskPace {
  readonly syncUsMin: number;
  readonly syncUsMax: number;
  readonly workUsMax: number;
}

/** The time, network, observers and settings that all nodes of a run share. */
export interface NodeEnvironment {
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly trace: Trace;
  readonly secret: ClusterSecret;
  readonly clusterId: string;
  readonly observer: ObserverMethods;
  readonly messageFaults: () => MessageFaults;
  readonly messageCounts: MessageCounts;
  readonly config: Partial<NodeConfig>;
  readonly processSettings: readonly Partial<NodeConfig>[];
  readonly transportLimits: TransportLimits;
  /** What precedes the node id in a peer id. Default: `peer-`. @internal */
  readonly peerIdPrefix?: string | undefined;
  /** Receives errors that no correct program has, such as an uncaught exception. */
  readonly onBug: (who: string, error: unknown) => void;
  /** Called when a node has stopped by itself, or refused to start. */
  readonly onFailed: (node: SimulatedNode) => void;
}

export type NodeState =
  | { readonly kind: "down" }
  | { readonly kind: "starting"; readonly process: SimulatedProcess }
  | {
      readonly kind: "up";
      readonly process: SimulatedProcess;
      readonly node: AspenNode;
      readonly endpoint: Endpoint;
      readonly machine: KeyValueStateMachine;
    }
  /** The node stopped by itself, or refused to start, because of a storage fault. */
  | { readonly kind: "failed"; readonly fault: StorageFault };

export type CrashKind =
  /** Only the process dies. The operating system keeps what it wrote. */
  | "killed"
  /** The machine loses its power, and with it all unsynced writes. Its peers are not notified. */
  | "powerCut";

export interface LostWrites {
  readonly unsyncedBatches: number;
  readonly keptBatches: number;
  readonly isTorn: boolean;
}

/** What the simulation of deploys supplies to a node's process: its address, discovery, settings and callbacks. */
export interface Placement {
  readonly ipAddress: string;
  readonly discoveryOf: (process: SimulatedProcess) => Partial<NodeDiscovery>;
  readonly config: Partial<NodeConfig>;
  readonly onStarted: (node: AspenNode, process: SimulatedProcess) => void;
  readonly onRefused: (error: AspenError) => void;
  /** Gets the log lines of the level `warn`. */
  readonly onWarning: (message: string) => void;
}

const DOWN: NodeState = { kind: "down" };

/**
 * A simulated machine with disks and a clock, which outlive its processes. Each process runs the production code of a
 * node on the virtual network, disks and clock.
 */
export class SimulatedNode {
  readonly nodeId: NodeId;
  readonly machineClock: MachineClock;
  readonly logDisk: MemoryDisk;
  readonly stateDisk: StateDisk;
  /** @internal */
  storage: MemoryStorage;
  /** The address, settings and callbacks for the next process, if a simulated deploy runs this node. @internal */
  placement: Placement | undefined;
  /** Returns parts that each process gets in addition to the usual ones, or in their place. @internal */
  partsOf: ((process: SimulatedProcess) => Pick<AspenNodeParts, "identityStore" | "backups" | "software">) | undefined;
  /** Whether the node's log was corrupted or erased. It may then refuse to start, and the cluster has to replace it. */
  isDamaged = false;
  /** Whether the machine was destroyed, so that it never comes back. */
  isLost = false;
  /** The faults that currently keep the node down. It must not be started while any of them lasts. */
  readonly outages = new Overrides(false);
  /** The effective membership that this node reported last. */
  membership: Membership | undefined;
  readonly #environment: NodeEnvironment;
  readonly #random: SeededRandom;
  readonly #diskRandom: SeededRandom;
  readonly #pace: Overrides<DiskPace>;
  #state: NodeState = DOWN;
  #hasStored = false;
  #startCount = 0;

  constructor(
    environment: NodeEnvironment,
    nodeId: NodeId,
    random: SeededRandom,
    stateDisk: StateDisk,
    pace: DiskPace,
  ) {
    this.#environment = environment;
    this.nodeId = nodeId;
    const peerId = `${environment.peerIdPrefix ?? "peer-"}${nodeId}`;
    this.#random = random;
    this.#diskRandom = random.child("disk");
    this.machineClock = new MachineClock(random.below(1_000_000_000), 0);
    this.stateDisk = stateDisk;
    this.storage = new MemoryStorage(nodeId, peerId, environment.secret, environment.clusterId);
    this.#pace = new Overrides(pace);
    this.logDisk = new MemoryDisk({ sync: "manual", onTransaction: () => this.#scheduleSync() });
  }

  get peerId(): PeerId {
    return this.storage.identity.peerId;
  }

  get name(): string {
    return `node ${this.nodeId}`;
  }

  get state(): NodeState {
    return this.#state;
  }

  get process(): SimulatedProcess | undefined {
    return this.#state.kind === "up" || this.#state.kind === "starting" ? this.#state.process : undefined;
  }

  /** The state machine, while the node is up. */
  get machine(): KeyValueStateMachine | undefined {
    return this.#state.kind === "up" ? this.#state.machine : undefined;
  }

  get node(): AspenNode | undefined {
    return this.#state.kind === "up" ? this.#state.node : undefined;
  }

  get isLeading(): boolean {
    return this.node?.metrics().role === "leader";
  }

  get record(): NodeRecord {
    return { nodeId: this.nodeId, peerId: this.peerId, addresses: [this.#environment.network.addressOf(this.peerId)] };
  }

  /** Changes the speed of the node's disks, and returns a function that undoes the change. */
  overridePace(pace: DiskPace): () => void {
    return this.#pace.add(pace);
  }

  /** Starts a new process. Some events later it is up, or has refused to start. */
  start(): void {
    assert(this.#state.kind === "down" || this.#state.kind === "failed", "a node has one process at a time");
    this.#startCount += 1;
    const { time, network, trace } = this.#environment;
    const process = new SimulatedProcess({
      name: this.name,
      time,
      machineClock: this.machineClock,
      // Do not change this label: a child generator is seeded from its label, so every seed would give another run.
      random: this.#random.child(`life ${this.#startCount}`),
      onBug: (error) => this.#environment.onBug(this.name, error),
    });
    this.#state = { kind: "starting", process };
    trace.note("life", this.name, `starts, process ${this.#startCount}`);
    network.noteRestart(this.peerId);
    process.clock.defer(() => {
      this.#boot(process).catch((error: unknown) => {
        if (!process.isAlive) return;
        if (this.placement !== undefined && error instanceof AspenError) this.placement.onRefused(error);
        else this.#environment.onBug(this.name, error);
      });
    });
  }

  /** Ends the node's process abruptly. Returns what the disks lost, or `undefined` if there was no process. */
  crash(kind: CrashKind): LostWrites | undefined {
    const { process } = this;
    if (process === undefined) return undefined;
    process.kill();
    this.#state = DOWN;
    this.#environment.network.noteDeath(process, kind === "killed");
    if (kind === "powerCut") this.stateDisk.cutPower();
    else this.stateDisk.kill();
    const unsyncedBatches = this.logDisk.unsyncedBatchCount;
    const keptBatches = unsyncedBatches === 0 ? 0 : this.#diskRandom.below(unsyncedBatches + 1);
    const isTorn = this.#diskRandom.below(2) === 0;
    this.logDisk.crash({ keptBatches, isTorn });
    return { unsyncedBatches, keptBatches, isTorn: isTorn && keptBatches < unsyncedBatches };
  }

  async #boot(process: SimulatedProcess): Promise<void> {
    const opened = await createMemoryLogStore({
      storeId: this.peerId,
      disk: this.logDisk,
      mustExist: this.#hasStored,
      isCallerTrusted: true,
    });
    if (!process.isAlive) return;
    if (opened.kind === "fault") return this.#refuseStart(process, opened.fault);
    this.#hasStored = true;
    const stateMachine = await this.stateDisk.open(this.#environment.time, opened.store);
    if (!process.isAlive) return;
    const { placement } = this;
    const config = { ...this.#drawConfig(), ...placement?.config };
    const parts = this.storage.open(process.clock, config);
    const { directory } = parts;
    const endpoint = new Endpoint(this.#environment.network.createBackend(process, this.peerId, placement?.ipAddress), {
      gate: directory,
      clock: process.clock,
      random: process.random,
      limits: this.#environment.transportLimits,
    });
    const created = await createAspenNode(
      {
        ...parts,
        discovery: { ...parts.discovery, ...placement?.discoveryOf(process) },
        transport: this.#createLossyTransport(process, directory, endpoint),
        logStore: observeLogStore(opened.store, this.nodeId, this.#environment.observer, () => process.isAlive),
        stateMachine: this.#observeStateMachine(process, stateMachine),
        identityStore: this.#createIdentityStore(process),
        ...this.partsOf?.(process),
        random: process.random,
        logger: this.#createLogger(process, {}),
        onFailed: (failure) => this.#noteRaftFailure(process, failure),
        observer: {
          onRoleChanged: (role, term) => {
            if (!process.isAlive) return;
            this.#environment.trace.note("role", this.name, `${role}, term ${term}`);
            this.#environment.observer.onRole(this.nodeId, role, term);
          },
          onMembershipChanged: (stored) => {
            if (!process.isAlive) return;
            this.membership = stored.membership;
            this.#environment.observer.onMembership(this.nodeId, stored);
          },
        },
      },
      config,
    );
    if (!process.isAlive) return;
    if (created.kind === "fault") return this.#refuseStart(process, created.fault);
    this.#reportStart(opened.store, stateMachine);
    await created.node.start();
    if (!process.isAlive) return;
    this.#state = { kind: "up", process, node: created.node, endpoint, machine: stateMachine };
    placement?.onStarted(created.node, process);
  }

  /** Picks the settings for a new process at random, because a real restart may change them too. */
  #drawConfig(): Partial<NodeConfig> {
    const { config, processSettings, trace } = this.#environment;
    if (processSettings.length === 0) return config;
    const settings = this.#random.child(`settings of life ${this.#startCount}`).pick(processSettings);
    trace.note("life", this.name, `has the settings ${JSON.stringify(settings)}`);
    return { ...config, ...settings };
  }

  #reportStart(store: LogStore, machine: KeyValueStateMachine): void {
    const { hardState, last, purged, committed } = store.state;
    const outcome = store.read(purged.index + 1, last.index + 1, Number.MAX_SAFE_INTEGER);
    assert(outcome.kind === "entries", "a log that was just opened can be read");
    const { observer } = this.#environment;
    const applied = machine.appliedState.lastApplied;
    observer.onStarted(this.nodeId, { hardState, last, purged, committed, applied, entries: outcome.entries });
  }

  #refuseStart(process: SimulatedProcess, fault: StorageFault): void {
    this.#environment.trace.note("life", this.name, `refuses to start: ${fault.code}, ${fault.message}`);
    process.kill();
    this.#environment.network.noteDeath(process, true);
    this.stateDisk.kill();
    this.logDisk.crash();
    this.#noteFault(fault);
  }

  #noteFault(fault: StorageFault): void {
    this.#state = { kind: "failed", fault };
    if (fault.code === "corrupt" && !this.isDamaged) this.#environment.onBug(this.name, new Error(fault.message));
    this.#environment.onFailed(this);
  }

  /** Ends the process, as the service does when its node fails. */
  #noteRaftFailure(process: SimulatedProcess, failure: RaftFailure): void {
    if (!process.isAlive) return;
    if (failure.kind === "bug") return this.#environment.onBug(this.name, failure.error);
    this.#environment.trace.note("life", this.name, `fails: ${failure.fault.code}, ${failure.fault.message}`);
    this.crash("killed");
    this.#noteFault(failure.fault);
  }

  #createLossyTransport(process: SimulatedProcess, directory: PeerDirectory, transport: Endpoint): Transport {
    const { messageFaults, messageCounts } = this.#environment;
    const random = this.#random.child(`messages of life ${this.#startCount}`);
    return createLossyTransport({
      transport,
      process,
      random,
      faults: messageFaults,
      counts: messageCounts,
      onSend: (peerId, protocol, body) => {
        const to = directory.nodeIdOf(peerId);
        if (to === undefined || protocol !== PROTOCOL_IDS.raft) return;
        this.#environment.observer.onMessage(this.nodeId, to, decodeMessage(body));
      },
    });
  }

  #observeStateMachine(process: SimulatedProcess, machine: KeyValueStateMachine): KeyValueStateMachine {
    const { observer, time } = this.#environment;
    const pace = (): Promise<void> => {
      const delayUs = this.#diskRandom.below(this.#pace.current.workUsMax + 1);
      if (delayUs === 0) return Promise.resolve();
      return new Promise((resolve) => time.after(delayUs, () => process.run(resolve)));
    };
    return observeStateMachine({ machine, nodeId: this.nodeId, observer, pace });
  }

  #createIdentityStore(process: SimulatedProcess): IdentityStore {
    return decorate(this.storage, ["identity", "founding"], {
      recordFounding: (digest: string) =>
        new Promise<void>((resolve) => {
          if (!process.operate()) return;
          this.#environment.time.after(this.#drawSyncUs(), () => {
            process.run(() => {
              this.storage.founding = digest;
              resolve();
            });
          });
        }),
    });
  }

  #scheduleSync(): void {
    const { process } = this;
    if (process === undefined || !process.operate()) return;
    this.#environment.time.after(this.#drawSyncUs(), () => process.run(() => void this.logDisk.completeSync()));
  }

  #drawSyncUs(): number {
    const { syncUsMin, syncUsMax } = this.#pace.current;
    return this.#diskRandom.between(syncUsMin, syncUsMax);
  }

  #createLogger(process: SimulatedProcess, fields: LogFields): Logger {
    const { trace } = this.#environment;
    return {
      log: (level, message, more) => {
        if (level === "debug" || !process.isAlive) return;
        if (level === "warn") this.placement?.onWarning(message);
        trace.note("log", this.name, `${message} ${fieldsText({ ...fields, ...more })}`);
      },
      child: (more) => this.#createLogger(process, { ...fields, ...more }),
    };
  }
}

/** Formats log fields for the trace. Objects are left out, because their stacks and paths differ between machines. */
function fieldsText(fields: LogFields): string {
  return Object.entries(fields)
    .filter(([name, value]) => name !== "nodeId" && name !== "part" && typeof value !== "object")
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(" ");
}
