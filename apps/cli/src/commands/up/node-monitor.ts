import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { NodeId, NodeMetrics } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { limits } from "../../limits.ts";
import type { Host, ClusterClient } from "../../terminal/host.ts";
import type { NodeProcess } from "./local-cluster/node-process.ts";

export interface NodeReading {
  readonly metrics: NodeMetrics | undefined;
  /** Resident memory of the process; `undefined` except on Linux. */
  readonly residentBytes: number | undefined;
}

type MonitoredNode = Pick<NodeProcess, "nodeId" | "address" | "state">;

const NO_READING: NodeReading = { metrics: undefined, residentBytes: undefined };
const KIBIBYTE = 1_024;

/** Reads the metrics of every node in regular rounds. */
export class NodeMonitor {
  readonly #host: Host;
  #ticket: string;
  readonly #renewTicket: (ticket: string) => Promise<string>;
  readonly #nodes: readonly MonitoredNode[];
  readonly #onRound: () => void;
  readonly #clients = new Map<NodeId, ClusterClient>();
  readonly #readings = new Map<NodeId, NodeReading>();
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(
    host: Host,
    ticket: string,
    nodes: readonly MonitoredNode[],
    onRound: () => void,
    renewTicket = async (current: string) => current,
  ) {
    this.#renewTicket = renewTicket;
    this.#host = host;
    this.#ticket = ticket;
    this.#nodes = nodes;
    this.#onRound = onRound;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  reading(nodeId: NodeId): NodeReading {
    return this.#readings.get(nodeId) ?? NO_READING;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await Promise.all(
        this.#nodes.map(async (node) => {
          this.#readings.set(node.nodeId, await this.#read(node));
        }),
      );
      await this.#renew().catch((error: unknown) => {
        // Writing the new ticket can fail while the disk is full. The next round tries again.
        if (!(error instanceof AspenError) && systemErrorCode(error) === "") throw error;
      });
      this.#onRound();
      await delay(limits.upStatusPollMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Renews the ticket if no node has answered, because a rotation of the cluster secret may have made it invalid. */
  async #renew(): Promise<void> {
    if ([...this.#readings.values()].some(({ metrics }) => metrics !== undefined)) return;
    const ticket = await this.#renewTicket(this.#ticket);
    if (ticket === this.#ticket) return;
    this.#ticket = ticket;
    const clients = [...this.#clients.values()];
    this.#clients.clear();
    await Promise.all(clients.map((client) => client.close()));
  }

  async #read(node: MonitoredNode): Promise<NodeReading> {
    // Read the state once: it changes if the process exits during this method.
    const { state } = node;
    if (state.kind !== "running") return NO_READING;
    const residentBytes = await residentBytesOf(state.pid);
    try {
      const client = await this.#client(node.nodeId, state.file.addresses[0] ?? node.address);
      const metrics = await client.cluster.getMetrics({ deadlineMs: limits.upStatusPollMs });
      return { metrics, residentBytes };
    } catch (error) {
      if (error instanceof AspenError) return { metrics: undefined, residentBytes };
      throw error;
    }
  }

  /**
   * Returns the cached client of a node. It stays usable after the node restarts, because the node keeps its address.
   */
  async #client(nodeId: NodeId, endpoint: string): Promise<ClusterClient> {
    const existing = this.#clients.get(nodeId);
    if (existing !== undefined) return existing;
    const client = await this.#host.connect({ ticket: this.#ticket, endpoint, deadlineMs: limits.upStatusPollMs });
    this.#clients.set(nodeId, client);
    return client;
  }
}

async function residentBytesOf(pid: number): Promise<number | undefined> {
  try {
    const [, kibibytes] = /^VmRSS:\s+(\d+) kB$/m.exec(await readFile(`/proc/${pid}/status`, "utf8")) ?? [];
    return kibibytes === undefined ? undefined : Number(kibibytes) * KIBIBYTE;
  } catch (error) {
    if (systemErrorCode(error) !== "") return undefined;
    throw error;
  }
}
