import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { ProcessCluster } from "@aspenjs/e2e/process-cluster";
import { runProgram } from "../servers.ts";
import type { Target } from "./connections.ts";

/** Nodes with default settings, which are removed with their files when this process exits. */
export class AspenCluster {
  readonly processes: ProcessCluster;
  readonly #clientUrl: string;

  private constructor(processes: ProcessCluster, clientUrl: string) {
    this.processes = processes;
    this.#clientUrl = clientUrl;
    process.once("exit", this.#onExit);
  }

  /** Resolves when there is a leader, unless there are no nodes. @param clientUrl the build of the client */
  static async start(nodeCount: number, clientUrl: string): Promise<AspenCluster> {
    const cluster = new AspenCluster(await ProcessCluster.create(), clientUrl);
    if (nodeCount === 0) return cluster;
    const { processes } = cluster;
    try {
      const nodes = await Promise.all(Array.from({ length: nodeCount }, (_, index) => processes.startNode(index + 1)));
      const client = await processes.connect({ endpoint: processes.node(1).address, deadlineMs: 60_000 });
      await client.cluster.init(nodes.map(({ record }) => record));
      await processes.leader(client);
      await processes.disconnect(client);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get pids(): number[] {
    return [...this.processes.nodes.values()].map(({ pid }) => pid);
  }

  target(endpoint?: string): Target {
    const pinned = endpoint === undefined ? {} : { endpoint };
    return { kind: "aspen", clientUrl: this.#clientUrl, ticket: this.processes.ticket(), ...pinned };
  }

  /** Runs `aspen` or `aspen-node` in the directory of the cluster. The build takes the place of the named source. */
  run(program: "cli" | "node", words: readonly string[], output: { readonly stdout?: number } = {}): Promise<string> {
    const main = fileURLToPath(new URL(`../../../../apps/${program}/src/main.ts`, import.meta.url));
    const env = program === "cli" ? { ...process.env, ASPEN_TICKET: this.processes.ticket() } : process.env;
    return runProgram([process.execPath, main, ...words], { cwd: this.processes.directory, env, ...output });
  }

  async stop(): Promise<void> {
    await this.processes.close();
    process.off("exit", this.#onExit);
  }

  readonly #onExit = (): void => {
    for (const node of this.processes.nodes.values()) if (node.isRunning) node.signal("SIGKILL");
    rmSync(this.processes.directory, { recursive: true, force: true, maxRetries: 5 });
  };
}
