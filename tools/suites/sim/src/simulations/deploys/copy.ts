import type { AspenClient } from "@aspenjs/client";
import { withPrimitives } from "@aspenjs/client/internal";
import type { AspenNode, NodeConfig, NodeDiscovery } from "@aspenjs/cluster";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import {
  VirtualStateDisk,
  type CrashKind,
  type SimulatedNode,
  type SimulatedProcess,
  type World,
} from "@aspenjs/simulation/internal";
import type { MemoryStateDisk } from "@aspenjs/state-machine/memory";
import type { VirtualDiscovery } from "./virtual-discovery.ts";

/** The time that orchestrators allow between `SIGTERM` and `SIGKILL`. */
const GRACE_MS = 30_000;

/** The running program of one instance of the service, from the moment at which its node is ready. */
export interface Running {
  readonly name: string;
  readonly client: AspenClient;
  readonly process: SimulatedProcess;
  isClosing: boolean;
}

export interface CopyEvents {
  onWaiting(copy: Copy, reason: string): void;
  onReady(running: Running): void;
}

/** One instance of a service: a data directory, and a program that opens and closes a node on it, as `open` does. */
export class Copy {
  readonly machine: SimulatedNode;
  /** The number N of the instance's host, whose DNS name is `copy-N` and whose address is `10.0.0.N`. */
  host: number;
  refusal: AspenError | undefined;
  waitsFor = "";
  /** What the node has logged as warnings since `open`. */
  warnings: string[] = [];
  readonly #world: World;
  readonly #events: CopyEvents;
  #running: Running | undefined;
  #endOutage: () => void;

  constructor(world: World, machine: SimulatedNode, host: number, events: CopyEvents) {
    this.#world = world;
    this.machine = machine;
    this.host = host;
    this.#events = events;
    // The wall clocks of all instances are set within a second, because documents hold back entries from the future.
    const { machineClock } = machine;
    machineClock.jumpWall(-1_000 * Math.floor(machineClock.localUs(0) / 1_000_000));
    this.#endOutage = machine.outages.add(true);
  }

  get running(): Running | undefined {
    return this.#running?.process.isAlive === true && !this.#running.isClosing ? this.#running : undefined;
  }

  get isClosing(): boolean {
    return this.#running?.process.isAlive === true && this.#running.isClosing;
  }

  get isDown(): boolean {
    return this.machine.process === undefined;
  }

  get stateDisk(): MemoryStateDisk {
    assert(this.machine.stateDisk instanceof VirtualStateDisk, "deploys run on virtual disks");
    return this.machine.stateDisk.disk;
  }

  /** Starts the instance with a list of members. After a crash that a fault causes, it restarts in the same way. */
  open(members: readonly string[], config: Partial<NodeConfig>): void {
    this.#start(config, () => ({ members, resolve: async (member) => this.#resolve(member) }));
  }

  /** Starts the instance without a list. As in production, it only joins a cluster unless `voters` is set. */
  openWithDiscovery(discovery: VirtualDiscovery, config: Partial<NodeConfig>): void {
    this.#start(config, (process) => ({
      sources: [discovery.createSource(process, this.machine.peerId)],
      search: { foundingNodeCount: config.voters },
    }));
  }

  #start(config: Partial<NodeConfig>, discoveryOf: (process: SimulatedProcess) => Partial<NodeDiscovery>): void {
    this.refusal = undefined;
    this.warnings = [];
    this.machine.placement = {
      ipAddress: `10.0.0.${this.host}`,
      discoveryOf,
      config,
      onStarted: (node, process) => void this.#form(node, process),
      onRefused: (error) => this.#refuse(error),
      onWarning: (message) => void this.warnings.push(message),
    };
    this.#endOutage();
    this.machine.start();
  }

  close(): void {
    const { running } = this;
    const { node, process } = this.machine;
    if (node === undefined || process === undefined) return this.kill();
    this.#world.trace.note("life", this.machine.name, "closes");
    if (running !== undefined) running.isClosing = true;
    const close = async (): Promise<void> => {
      await running?.client.close();
      await node.stop();
      if (process.isAlive) this.kill();
    };
    process.run(() => void close());
    this.#world.time.after(GRACE_MS * 1_000, () => {
      if (process.isAlive) this.#world.fail("grace", `${this.machine.name} has not closed within ${GRACE_MS} ms`);
    });
  }

  kill(kind: CrashKind = "killed"): void {
    this.#endOutage();
    this.#endOutage = this.machine.outages.add(true);
    this.#world.endProcess(this.machine, kind);
  }

  /** Takes the log and the state of another instance, as a snapshot of its volume would. Blobs are not copied. */
  copyFrom(source: Copy): void {
    this.machine.logDisk.copyFrom(source.machine.logDisk);
    this.stateDisk.replace(source.stateDisk.bytes());
    this.stateDisk.snapshot = undefined;
    this.machine.storage.founding = source.machine.storage.founding;
  }

  #resolve(member: string): readonly string[] {
    const [, , name = ""] = member.split("/");
    const ipAddresses = this.#world.network.names.get(name) ?? [];
    if (ipAddresses.length === 0) throw new AspenError("unavailable", `getaddrinfo ENOTFOUND ${name}`);
    return ipAddresses.map((ipAddress) => `/ip4/${ipAddress}/tcp/7600`);
  }

  async #form(node: AspenNode, process: SimulatedProcess): Promise<void> {
    try {
      await node.formCluster((reason) => {
        this.waitsFor = reason;
        this.#events.onWaiting(this, reason);
      });
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (process.isAlive && error.code !== "shutting_down") this.#refuse(error);
      return;
    }
    if (!process.isAlive) return;
    this.#world.trace.note("life", this.machine.name, "is ready");
    const client = withPrimitives(node.createClient());
    this.#running = { name: this.machine.name, client, process, isClosing: false };
    this.#events.onReady(this.#running);
  }

  #refuse(error: AspenError): void {
    this.#world.trace.note("life", this.machine.name, `is refused: ${error.message}`);
    this.refusal = error;
    this.kill();
  }
}
