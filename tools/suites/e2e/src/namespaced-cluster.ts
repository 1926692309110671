import type { AspenClient } from "@aspenjs/client";
import type { NodeId } from "@aspenjs/ports";
import { timeUntil } from "./bounded-wait.ts";
import { NetworkNamespaces } from "./network-namespaces.ts";
import { NodeProcess, ProcessCluster } from "./process-cluster.ts";

/** The port on which nodes listen by default. */
export const PORT = 7_600;
const FOUND_MS_MAX = 60_000;
const CALL_MS_MAX = 2_000;

/** The listen address for all interfaces, for a node that must stay reachable after its IP address has changed. */
export const EVERYWHERE = `/ip4/0.0.0.0/tcp/${PORT}`;

export interface HostedNodeOptions {
  readonly flags?: readonly string[];
  /** The listen address. Default: the current IP address of the node's host. */
  readonly listen?: string;
  /** Whether the node gets the cluster's secret file. Default: true. If not, `flags` must say where the secret is. */
  readonly isGivenSecret?: boolean;
}

export interface ExpectedMembers {
  readonly voters: readonly NodeId[];
  readonly learners?: readonly NodeId[];
}

/** One node on each host of a network of namespaces. The caller must close it, whether or not it became a cluster. */
export class NamespacedCluster {
  readonly network: NetworkNamespaces;
  readonly processes: ProcessCluster;
  readonly #nodeIds: readonly NodeId[];

  private constructor(nodeIds: readonly NodeId[], processes: ProcessCluster) {
    this.#nodeIds = nodeIds;
    this.processes = processes;
    this.network = new NetworkNamespaces(nodeIds);
  }

  static async create(nodeIds: readonly NodeId[]): Promise<NamespacedCluster> {
    return new NamespacedCluster(nodeIds, await ProcessCluster.create());
  }

  /** Starts a node on every host, and makes a cluster of them. */
  async form(flagsOf: (nodeId: NodeId) => readonly string[]): Promise<void> {
    await Promise.all(this.#nodeIds.map((nodeId) => this.start(nodeId, { flags: flagsOf(nodeId) })));
    await this.found();
  }

  async start(nodeId: NodeId, options: HostedNodeOptions = {}): Promise<NodeProcess> {
    const { flags = [], listen = `/ip4/${this.network.host(nodeId)}/tcp/${PORT}`, isGivenSecret = true } = options;
    const node = new NodeProcess({
      nodeId,
      dataDirectory: `${this.processes.directory}/${nodeId}`,
      secretFile: isGivenSecret ? this.processes.secretFile : undefined,
      flags,
      listen,
      wrapper: this.network.wrapper(nodeId),
    });
    this.processes.nodes.set(nodeId, node);
    await node.start();
    return node;
  }

  /** Makes a cluster of the running nodes, through the first host. */
  async found(): Promise<void> {
    const nodes = this.#nodeIds.map((nodeId) => this.processes.node(nodeId));
    const client = await this.processes.connect({ endpoint: nodes[0]?.address ?? "", deadlineMs: FOUND_MS_MAX });
    await client.cluster.init(nodes.map((node) => node.record));
    await this.processes.disconnect(client);
  }

  /** The node's current address, with its peer id. */
  address(nodeId: NodeId): string {
    return `/ip4/${this.network.host(nodeId)}/tcp/${PORT}/p2p/${this.processes.node(nodeId).record.peerId}`;
  }

  connect(nodeId: NodeId, deadlineMs: number): Promise<AspenClient> {
    return this.processes.connect({ endpoint: this.address(nodeId), deadlineMs });
  }

  /** Waits until the cluster has exactly these members, and returns the milliseconds that this took. */
  async formed(client: AspenClient, { voters, learners = [] }: ExpectedMembers, msMax: number): Promise<number> {
    const expected = `voters ${voters.join()}, learners ${learners.join()}`;
    return timeUntil(msMax, expected, async () => {
      const { membership } = await client.cluster.currentState({ deadlineMs: CALL_MS_MAX });
      return `voters ${membership.voters.join()}, learners ${membership.learners.join()}` === expected;
    });
  }

  async close(): Promise<void> {
    await this.processes.close();
    this.network.close();
  }
}
