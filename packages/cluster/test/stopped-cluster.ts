import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectClient } from "@aspenjs/client";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { expect, vi } from "vitest";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { NodeBuilder, type DefaultNodeOptions } from "../src/default/index.ts";
import type { NodeConfig } from "../src/foundation/node-config.ts";

const FAST: Partial<NodeConfig> = { heartbeatMs: 50, electionMsMin: 400, electionMsMax: 800, failoverMsMax: 60 };
/** Node 1 compacts its log, the others keep all of it. */
const COMPACTING: Partial<NodeConfig> = { compactionEntries: 20, retainedEntriesMin: 5 };
const SETTLE_MS_MAX = 20_000;
const NODE_IDS = [1, 2, 3];
export const WRITE_COUNT = 200;

/** The data directories of a cluster of three nodes that has stopped, with real logs and states. */
export class StoppedCluster {
  readonly root: string;
  readonly #random = createSystemRandom();
  readonly #clock = createSystemClock();
  readonly #secret = ClusterSecret.generate(this.#random);
  #copies = 0;

  private constructor(root: string) {
    this.root = root;
  }

  static async create(): Promise<StoppedCluster> {
    const cluster = new StoppedCluster(await mkdtemp(join(tmpdir(), "aspen-stopped-")));
    await cluster.#run();
    return cluster;
  }

  directory(nodeId: number): string {
    return join(this.root, String(nodeId));
  }

  /** Copies the directory of a node, for a test that damages it. */
  async copy(nodeId: number): Promise<string> {
    this.#copies += 1;
    const directory = join(this.root, `copy-${this.#copies}`);
    await cp(this.directory(nodeId), directory, { recursive: true });
    return directory;
  }

  /** Opens a node that can reach no other one. @throws AspenError as `NodeBuilder.open` */
  openAlone(dataDirectory: string): Promise<AspenNode> {
    return this.#open({ dataDirectory, config: FAST }, this.#createNetwork());
  }

  async dispose(): Promise<void> {
    await rm(this.root, { recursive: true });
  }

  #createNetwork(): MemoryNetwork {
    return createMemoryNetwork({ clock: this.#clock, random: this.#random });
  }

  #open(options: Omit<DefaultNodeOptions, "secret" | "listen">, network: MemoryNetwork): Promise<AspenNode> {
    return new NodeBuilder({ ...options, secret: this.#secret, listen: [] })
      .withTransport(async ({ privateKey, gate }) => network.createTransport(readIdentity(privateKey).peerId, { gate }))
      .open();
  }

  async #run(): Promise<void> {
    const network = this.#createNetwork();
    const nodes: AspenNode[] = [];
    for (const nodeId of NODE_IDS) {
      const config = nodeId === 1 ? { ...FAST, ...COMPACTING } : FAST;
      nodes.push(await this.#open({ dataDirectory: this.directory(nodeId), nodeId, config }, network));
    }
    for (const node of nodes) await node.start();
    const [first] = nodes;
    if (first === undefined) throw new Error("there are nodes");
    await first.controller.init(nodes.map(({ record }) => record));
    const transport = network.createTransport("client", {
      gate: { mayConnect: () => true, mayUse: () => true },
    });
    await transport.start();
    const client = await connectClient({
      ticket: first.issueTicket({ access: "write" }),
      transport,
      ownsTransport: true,
      clock: this.#clock,
      random: this.#random,
    });
    for (let count = 1; count <= WRITE_COUNT; count += 1) {
      const value = new TextEncoder().encode(`a value that is easy to find, number ${count}`);
      await client.store.write({ kind: "set", key: `key/${String(count).padStart(4, "0")}`, value });
    }
    await client.close();
    await vi.waitFor(() => expectSettled(nodes), { timeout: SETTLE_MS_MAX });
    for (const node of nodes) await node.stop();
  }
}

/** Followers apply a write, and nodes compact their logs, after the client has its response. */
async function expectSettled(nodes: readonly AspenNode[]): Promise<void> {
  const metrics = await Promise.all(nodes.map(({ controller }) => controller.getMetrics()));
  expect(new Set(metrics.map(({ appliedIndex }) => appliedIndex)).size).toBe(1);
  expect(metrics[0]?.purgedLogId.index).toBeGreaterThan(0);
}
