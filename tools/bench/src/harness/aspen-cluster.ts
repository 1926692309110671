import { fileURLToPath } from "node:url";
import type { AspenClient } from "@aspenjs/client";
import { ProcessCluster, type NodeProcess } from "@aspenjs/e2e/process-cluster";
import { inParallel } from "./callers.ts";
import { cleanUpOnExit, removeDirectory } from "./clean-up.ts";
import type { InstalledPrograms } from "./installed-programs.ts";
import { runProgram } from "./servers.ts";

/** Nodes with default settings, which are removed with their files by `stop`, or when this process exits. */
export class AspenCluster {
  readonly processes: ProcessCluster;
  /** Whether the data directories remain after the cluster has stopped. */
  isKept = false;
  readonly #installed: InstalledPrograms | undefined;
  readonly #cleanUp = cleanUpOnExit(() => {
    if (this.isKept) return;
    for (const node of this.nodes) if (node.isRunning) node.signal("SIGKILL");
    removeDirectory(this.processes.directory);
  });

  private constructor(processes: ProcessCluster, installed: InstalledPrograms | undefined) {
    this.#installed = installed;
    this.processes = processes;
  }

  /** Resolves when there is a leader, unless there are no nodes. */
  static async start(
    nodeCount = 3,
    engineFlags: readonly string[] = [],
    installed?: InstalledPrograms,
  ): Promise<AspenCluster> {
    const cluster = new AspenCluster(await ProcessCluster.create(installed?.node), installed);
    if (nodeCount === 0) return cluster;
    const { processes } = cluster;
    try {
      const nodes = await inParallel(nodeCount, (index) => processes.startNode(index + 1, [], engineFlags));
      const client = await cluster.connect(60_000, processes.node(1));
      await client.cluster.init(nodes.map(({ record }) => record));
      await processes.leader(client);
      await processes.disconnect(client);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get nodes(): NodeProcess[] {
    return [...this.processes.nodes.values()];
  }

  get pids(): number[] {
    return this.nodes.map(({ pid }) => pid);
  }

  /** Connects a client. If a node is given, the client talks only to that node. */
  connect(deadlineMs: number, node?: NodeProcess): Promise<AspenClient> {
    return this.processes.connect({ deadlineMs, ...(node && { endpoint: node.address }) });
  }

  /**
   * Runs `aspen` or `aspen-node` in the cluster's directory. In place of a source, a preloaded hook runs the build.
   */
  run(program: "cli" | "node", words: readonly string[], output: { readonly stdout?: number } = {}): Promise<string> {
    const source = fileURLToPath(new URL(`../../../../apps/${program}/src/main.ts`, import.meta.url));
    const main = this.#installed?.[program] ?? source;
    const env = program === "cli" ? { ...process.env, ASPEN_TICKET: this.processes.ticket() } : process.env;
    return runProgram([process.execPath, main, ...words], { cwd: this.processes.directory, env, ...output });
  }

  async stop(): Promise<void> {
    if (this.isKept) {
      await this.processes.disconnectAll();
      await Promise.all(this.nodes.map((node) => node.stop()));
    } else {
      await this.processes.close();
    }
    this.#cleanUp();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
