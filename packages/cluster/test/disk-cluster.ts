import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Transport } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { ClusterSecret, PROTOCOL_IDS } from "@aspenjs/protocol";
import { decodeClusterMessage } from "@aspenjs/protocol/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { NodeBuilder, type NodeBackupOptions } from "../src/default/index.ts";
import type { NodeConfig } from "../src/foundation/node-config.ts";
import type { AspenNode, IssueTicketOptions } from "../src/node/aspen-node.ts";
import { withMethod } from "../src/core/replication/trace-step.ts";

const FAST: Partial<NodeConfig> = { heartbeatMs: 50, electionMsMin: 400, electionMsMax: 800, failoverMsMax: 60 };
const CHECK_PERIOD_MS = 20;
const CHECKS_MAX = 500;

/** Nodes with real logs and states, whose files a test can damage while they are stopped. */
export class DiskCluster {
  readonly lines: { readonly nodeId: number; readonly message: string }[] = [];
  readonly #root: string;
  readonly #random = createSystemRandom();
  readonly #clock = createSystemClock();
  readonly #secret = ClusterSecret.generate(this.#random);
  readonly #network = createMemoryNetwork({ clock: this.#clock, random: this.#random });
  readonly #nodes = new Map<number, AspenNode>();
  readonly #clients: AspenClient[] = [];
  #onLine = (): void => {};
  #withoutComparison: readonly number[] = [];
  #backups: NodeBackupOptions | undefined;

  private constructor(root: string) {
    this.#root = root;
  }

  static form(...nodeIds: readonly number[]): Promise<DiskCluster> {
    return DiskCluster.formWith({ withoutComparison: [] }, ...nodeIds);
  }

  /** The nodes `withoutComparison` reject the messages that compare states. */
  static async formWith(
    {
      withoutComparison = [],
      backups,
    }: { readonly withoutComparison?: readonly number[]; readonly backups?: NodeBackupOptions },
    ...nodeIds: readonly number[]
  ): Promise<DiskCluster> {
    const cluster = new DiskCluster(await mkdtemp(join(tmpdir(), "aspen-disks-")));
    cluster.#withoutComparison = withoutComparison;
    cluster.#backups = backups;
    const nodes = await Promise.all(nodeIds.map((nodeId) => cluster.start(nodeId)));
    await nodes[0]?.controller.init(nodes.map(({ record }) => record));
    return cluster;
  }

  node(nodeId: number): AspenNode {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) throw new Error(`node ${nodeId} does not run`);
    return node;
  }

  directory(nodeId: number): string {
    return join(this.#root, String(nodeId));
  }

  async start(nodeId: number, config: Partial<NodeConfig> = {}): Promise<AspenNode> {
    const logger: Logger = {
      log: (_level, message) => {
        this.lines.push({ nodeId, message });
        this.#onLine();
      },
      child: () => logger,
    };
    const node = await new NodeBuilder({
      logger,
      dataDirectory: this.directory(nodeId),
      nodeId,
      secret: this.#secret,
      listen: [],
      backups: this.#backups,
      config: { ...FAST, ...config },
    })
      .withTransport(async ({ privateKey, gate }) => {
        const transport = this.#network.createTransport(readIdentity(privateKey).peerId, { gate });
        return this.#withoutComparison.includes(nodeId) ? rejectingComparisons(transport) : transport;
      })
      .open();
    await node.start();
    this.#nodes.set(nodeId, node);
    return node;
  }

  async stop(nodeId: number): Promise<void> {
    await this.node(nodeId).stop();
    this.#nodes.delete(nodeId);
  }

  /** Changes the stored value of a key of a stopped node, as a failing disk would. */
  damage(nodeId: number, key: string): void {
    const database = new DatabaseSync(join(this.directory(nodeId), "state", "state.sqlite"));
    database.prepare("UPDATE entries SET value = x'00' WHERE key = ?").run(key);
    database.close();
  }

  /** Returns a function that puts the stored row of a key back, with its valid checksum. The node must be stopped. */
  saveRow(nodeId: number, key: string): () => void {
    const path = join(this.directory(nodeId), "state", "state.sqlite");
    using source = new DatabaseSync(path);
    const row = Object.values(source.prepare("SELECT * FROM entries WHERE key = ?").get(key) ?? {});
    return () => {
      using target = new DatabaseSync(path);
      const stored = Object.values(target.prepare("SELECT * FROM entries WHERE key = ?").get(key) ?? {});
      assert(
        row.length > 0 && JSON.stringify(stored) !== JSON.stringify(row),
        "the row has changed since it was saved",
      );
      target.prepare(`REPLACE INTO entries VALUES (${row.map(() => "?").join(", ")})`).run(...row);
    };
  }

  /** Removes the content of all large values of a stopped node. */
  loseBlobs(nodeId: number): Promise<void> {
    return rm(join(this.directory(nodeId), "blobs"), { recursive: true });
  }

  /** @param nodeId the only node that the client may ask; left out: any */
  async connect(nodeId?: number, ticket: IssueTicketOptions = { access: "admin" }): Promise<AspenClient> {
    const gate = { mayConnect: () => true, mayUse: () => true };
    const transport = this.#network.createTransport(`client-${this.#clients.length}`, { gate });
    await transport.start();
    const endpoint = nodeId === undefined ? undefined : this.node(nodeId).addresses[0];
    const [first] = this.#nodes.values();
    const client = await connectClient({
      ticket: first?.issueTicket(ticket) ?? "",
      transport,
      ownsTransport: true,
      clock: this.#clock,
      random: this.#random,
      ...(endpoint === undefined ? {} : { endpoint }),
    });
    this.#clients.push(client);
    return client;
  }

  /** Resolves when the node has logged this message. One call at a time. */
  async logged(nodeId: number, message: string): Promise<void> {
    while (!this.lines.some((line) => line.nodeId === nodeId && line.message === message)) {
      await new Promise<void>((resolve) => (this.#onLine = resolve));
    }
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
      await new Promise((resolve) => void this.#clock.setTimer(CHECK_PERIOD_MS, () => resolve(undefined)));
    }
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
    await rm(this.#root, { recursive: true });
  }
}

function rejectingComparisons(transport: Transport): Transport {
  return withMethod(transport, "handle", (protocol, handlers) => {
    const { onRequest } = handlers;
    if (protocol !== PROTOCOL_IDS.cluster || onRequest === undefined) return transport.handle(protocol, handlers);
    transport.handle(protocol, {
      onRequest: async (request) => {
        if (!/Comparison|Checksum/.test(decodeClusterMessage(request.body).kind)) return onRequest(request);
        throw new AspenError("invalid_request", "not a message of this protocol");
      },
    });
  });
}
