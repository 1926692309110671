import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { readOrCreateSecretFile } from "@aspenjs/cluster/default";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { LogIndex, NodeId } from "@aspenjs/ports";
import { encodeClientTicket, type ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { setUp } from "../../../support/test-runner/set-up.ts";
import { NodeProcess } from "./node-process.ts";

export { NodeProcess } from "./node-process.ts";

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const POLL_MS = 25;

export interface ClientOptions {
  /** The client's ticket. Default: an administrator's ticket with the addresses of all nodes. */
  readonly ticket?: string;
  readonly endpoint?: string;
  readonly deadlineMs?: number;
}

/** A cluster of real processes over libp2p on loopback, with its data in a temporary folder. */
export class ProcessCluster {
  readonly directory: string;
  readonly nodes = new Map<NodeId, NodeProcess>();
  readonly #secret: ClusterSecret;
  readonly #secretFile: string;
  readonly #main: string | undefined;
  readonly #clients = new Set<AspenClient>();

  private constructor(directory: string, secretFile: string, secret: ClusterSecret, main: string | undefined) {
    this.directory = directory;
    this.#main = main;
    this.#secretFile = secretFile;
    this.#secret = secret;
  }

  /** @param main the main file of `aspen-node`. Default: that of the current sources. */
  static async create(main?: string): Promise<ProcessCluster> {
    const directory = await mkdtemp(join(tmpdir(), "aspen-e2e-"));
    const secretFile = join(directory, "cluster.secret");
    const secret = await readOrCreateSecretFile(secretFile, createSystemRandom());
    return new ProcessCluster(directory, secretFile, secret, main);
  }

  /**
   * Starts nodes 1 to `count` and makes a cluster of them. If `flags` is a function, it is called once for each node.
   */
  static async form(
    count: number,
    flags: readonly string[] | (() => Promise<readonly string[]>) = [],
    engineFlags: readonly string[] = [],
    main?: string,
  ): Promise<ProcessCluster> {
    return setUp(`a new cluster of ${count}`, async () => {
      const cluster = await ProcessCluster.create(main);
      try {
        const nodeIds = Array.from({ length: count }, (_, position) => position + 1);
        const flagsOf = typeof flags === "function" ? flags : () => Promise.resolve(flags);
        await Promise.all(nodeIds.map(async (nodeId) => cluster.startNode(nodeId, await flagsOf(), engineFlags)));
        const client = await cluster.connect({ endpoint: cluster.node(1).address, deadlineMs: 60_000 });
        await client.cluster.init(nodeIds.map((nodeId) => cluster.node(nodeId).record));
        await cluster.disconnect(client);
        return cluster;
      } catch (error) {
        await cluster.close();
        throw error;
      }
    });
  }

  get secretFile(): string {
    return this.#secretFile;
  }

  get secret(): ClusterSecret {
    return this.#secret;
  }

  /**
   * A test sets this after a restore or a recovery, because the cluster's id is then no longer derived from its secret.
   */
  restoredClusterId: string | undefined;

  get clusterId(): string {
    return this.restoredClusterId ?? clusterIdOf(this.#secret);
  }

  async startNode(
    nodeId: NodeId,
    flags: readonly string[] = [],
    engineFlags: readonly string[] = [],
  ): Promise<NodeProcess> {
    const dataDirectory = join(this.directory, String(nodeId));
    const main = this.#main === undefined ? {} : { main: this.#main };
    const node = new NodeProcess({ nodeId, dataDirectory, secretFile: this.#secretFile, flags, engineFlags, ...main });
    this.nodes.set(nodeId, node);
    await node.start();
    return node;
  }

  node(nodeId: NodeId): NodeProcess {
    const node = this.nodes.get(nodeId);
    if (node === undefined) throw new Error(`there is no node ${nodeId}`);
    return node;
  }

  /** An administrator's ticket, signed with the cluster secret. */
  ticket(addresses = [...this.nodes.values()].map((node) => node.address).slice(0, 16)): string {
    return encodeClientTicket(
      {
        id: "00".repeat(16),
        clusterId: this.clusterId,
        addresses,
        access: "admin",
        keyPrefixes: [],
        expiresAtMs: undefined,
      },
      this.#secret.ticketKey(),
    );
  }

  async connect(options: ClientOptions = {}): Promise<AspenClient> {
    const transport = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
    await transport.start();
    const client = await connectClient({
      ticket: this.ticket(),
      transport,
      ownsTransport: true,
      clock: createSystemClock(),
      random: createSystemRandom(),
      ...options,
    });
    this.#clients.add(client);
    return client;
  }

  async disconnect(client: AspenClient): Promise<void> {
    this.#clients.delete(client);
    await client.close();
  }

  async disconnectAll(): Promise<void> {
    await Promise.all([...this.#clients].map((client) => this.disconnect(client)));
  }

  /** Returns all keys and values from one node. The read is linearizable, so it includes every acknowledged write. */
  async entriesAt(nodeId: NodeId): Promise<readonly KeyValueEntry[]> {
    const client = await this.connect({ endpoint: this.node(nodeId).address, deadlineMs: 60_000 });
    const entries: KeyValueEntry[] = [];
    let continuation: string | undefined;
    do {
      const page = await client.store.scan({
        range: { kind: "prefix", prefix: "" },
        limit: 5_000,
        ...(continuation === undefined ? {} : { continuation }),
      });
      entries.push(...page.entries);
      continuation = page.continuation;
    } while (continuation !== undefined);
    await this.disconnect(client);
    return entries;
  }

  /** Polls until the reported leader is a running voter, because a removed leader is still reported for a moment. */
  async leader(client: AspenClient, withinMs = 60_000): Promise<NodeProcess> {
    const endMs = performance.now() + withinMs;
    for (;;) {
      const state = await client.cluster.currentState({ deadlineMs: 2_000 }).catch(() => undefined);
      const leader = state?.membership.voters.find((nodeId) => nodeId === state.leader);
      const node = leader === undefined ? undefined : this.nodes.get(leader);
      if (node?.isRunning === true) return node;
      if (performance.now() > endMs) throw new Error(`no leader within ${withinMs} ms`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /**
   * Resolves when the leader has purged its log up to this index, so that a node that lacks those entries needs a
   * snapshot. The purge waits for a flush of the state, and the leader may change meanwhile, so each poll looks it up.
   */
  async leaderHasPurged(client: AspenClient, throughIndex: LogIndex, withinMs = 60_000): Promise<void> {
    const endMs = performance.now() + withinMs;
    for (;;) {
      const asked = await this.connect({ endpoint: (await this.leader(client)).address, deadlineMs: withinMs });
      const { role, purgedLogId } = await asked.cluster.getMetrics();
      await this.disconnect(asked);
      if (role === "leader" && purgedLogId.index >= throughIndex) return;
      if (performance.now() > endMs) throw new Error(`the leader has not purged its log within ${withinMs} ms`);
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients].map((client) => client.close().catch(() => {})));
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
    await rm(this.directory, { recursive: true, force: true });
  }
}
