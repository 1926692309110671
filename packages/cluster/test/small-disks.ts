import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, rm, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { NodeBuilder } from "../src/default/index.ts";
import type { NodeConfig } from "../src/foundation/node-config.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";

/** Nodes with real logs and states, each on a tmpfs of its own size or on the disk of the tests. */
export class SmallDisks implements AsyncDisposable {
  readonly failures: unknown[] = [];
  readonly nodes = new Map<number, AspenNode>();
  readonly #root: string;
  readonly #random = createSystemRandom();
  readonly #clock = createSystemClock();
  readonly #secret = ClusterSecret.generate(this.#random);
  readonly #network = createMemoryNetwork({ clock: this.#clock, random: this.#random });
  readonly #clients: AspenClient[] = [];
  readonly #mounts: string[] = [];

  private constructor(root: string) {
    this.#root = root;
  }

  static async create(): Promise<SmallDisks> {
    return new SmallDisks(await mkdtemp(join(tmpdir(), "aspen-space-")));
  }

  directory(nodeId: number): string {
    return join(this.#root, String(nodeId));
  }

  /** Gives a node a disk of this size, or resizes it. Skips the test if that is not allowed. */
  async mount(nodeId: number, mebibytes: number, context: { skip(): void }): Promise<void> {
    const path = this.directory(nodeId);
    await mkdir(path, { recursive: true });
    const options = `${this.#mounts.includes(path) ? "remount," : ""}size=${mebibytes}m,mode=700`;
    const { status, stderr } = spawnSync("mount", ["-t", "tmpfs", "-o", options, "none", path], { encoding: "utf8" });
    if (this.#mounts.includes(path)) {
      if (status !== 0) throw new Error(stderr);
    } else if (status === 0) this.#mounts.push(path);
    else {
      console.log(`skipped: no small file system can be mounted here: ${stderr}`);
      context.skip();
    }
  }

  async availableBytes(nodeId: number): Promise<number> {
    const { bavail, bsize } = await statfs(this.directory(nodeId));
    return bavail * bsize;
  }

  async start(nodeId: number, config: Partial<NodeConfig> = {}): Promise<AspenNode> {
    const dataDirectory = this.directory(nodeId);
    const onFailed = (failure: unknown): void => void this.failures.push(failure);
    const node = await new NodeBuilder({ dataDirectory, nodeId, secret: this.#secret, config, onFailed })
      .withTransport(async ({ privateKey, gate }) => {
        return this.#network.createTransport(readIdentity(privateKey).peerId, { gate });
      })
      .open();
    await node.start();
    this.nodes.set(nodeId, node);
    return node;
  }

  async stop(nodeId: number): Promise<void> {
    await this.nodes.get(nodeId)?.stop();
    this.nodes.delete(nodeId);
  }

  /** Starts nodes 1 to `count` as a cluster that node 1 leads. */
  async form(count: number, config: Partial<NodeConfig> = {}): Promise<AspenClient> {
    const nodes = await Promise.all(Array.from({ length: count }, (_, index) => this.start(index + 1, config)));
    await nodes[0]?.controller.init(nodes.map(({ record }) => record));
    const client = await this.connect();
    await client.store.write({ kind: "set", key: "greeting", value: Buffer.from("hello") });
    if (nodes[0]?.metrics().role !== "leader") await client.cluster.transferLeadership(1);
    return client;
  }

  /** The ports of an application that is not a member. Its transport is not started yet. */
  createPeer(name: string) {
    const gate = { mayConnect: () => true, mayUse: () => true };
    return { transport: this.#network.createTransport(name, { gate }), clock: this.#clock, random: this.#random };
  }

  async connect(): Promise<AspenClient> {
    const { transport, ...ports } = this.createPeer(`client-${this.#clients.length}`);
    await transport.start();
    const ticket = this.nodes.get(1)?.issueTicket({ access: "admin" }) ?? "";
    // All nodes share this process, and flush each time that they come near their limit.
    const client = await connectClient({ ticket, transport, ownsTransport: true, deadlineMs: 60_000, ...ports });
    this.#clients.push(client);
    return client;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await Promise.all(this.#clients.map((client) => client.close()));
      await Promise.all([...this.nodes.values()].map((node) => node.stop()));
    } finally {
      for (const path of this.#mounts) spawnSync("umount", ["-l", path]);
      await rm(this.#root, { recursive: true });
    }
  }
}
