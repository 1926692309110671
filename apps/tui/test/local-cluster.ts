/** A cluster of `aspen up` in a directory of its own, with load on it, and nodes that may join it. */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { freeClusterPort } from "@aspenjs/helpers/free-ports";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
import { connect, type AspenClient } from "@aspenjs/client/libp2p";

const CLI = fileURLToPath(new URL("../../cli/src/main.ts", import.meta.url));
const NODE = fileURLToPath(new URL("../../node/src/main.ts", import.meta.url));
const POLL_MS = 20;

/** The programs of the sources. */
function startProgram(main: string, words: readonly string[], workingDirectory: string): ChildProcess {
  return spawn(process.execPath, ["--conditions=@aspenjs/source", main, ...words], {
    cwd: workingDirectory,
    stdio: ["ignore", "pipe", "ignore"],
  });
}

async function endProgram(program: ChildProcess): Promise<void> {
  if (program.exitCode !== null || program.signalCode !== null) return;
  program.kill("SIGINT");
  await once(program, "exit");
}

export class LocalCluster {
  readonly directory: string;
  readonly client: AspenClient;
  readonly #programs: ChildProcess[];
  readonly #stopping = new AbortController();
  #load: Promise<void> = Promise.resolve();

  private constructor(directory: string, client: AspenClient, up: ChildProcess) {
    this.directory = directory;
    this.client = client;
    this.#programs = [up];
  }

  static async start(): Promise<LocalCluster> {
    const directory = await mkdtemp(join(tmpdir(), "aspen-tui-"));
    await mkdir(join(directory, "elsewhere"));
    const up = startProgram(CLI, ["up", "--port", String(await freeClusterPort())], directory);
    let output = "";
    up.stdout?.setEncoding("utf8").on("data", (text: string) => (output += text));
    while (!/^ready;/m.test(output)) {
      if (up.exitCode !== null) throw new Error(`aspen up has ended: ${output}`);
      await delay(POLL_MS);
    }
    const ticket = await readFile(join(directory, ".aspen/ticket"), "utf8");
    return new LocalCluster(directory, await connect(ticket, { deadlineMs: 60_000 }), up);
  }

  /** A working directory in which the dashboard does not find the cluster's files. */
  get elsewhere(): string {
    return join(this.directory, "elsewhere");
  }

  /** Starts a node that belongs to no cluster yet. @returns the path of its node.json */
  async startNode(nodeId: NodeId, secret = join(this.directory, ".aspen/cluster.secret")): Promise<string> {
    const data = join(this.directory, `node-${nodeId}`);
    const words = [
      "--data-dir",
      data,
      "--node-id",
      String(nodeId),
      "--secret-file",
      secret,
      "--listen",
      "/ip4/127.0.0.1/tcp/0",
    ];
    this.#programs.push(startProgram(NODE, words, this.directory));
    const nodeFile = join(data, "node.json");
    while (!(await isWritten(nodeFile))) await delay(POLL_MS);
    return nodeFile;
  }

  /** Starts a node with a secret of its own, for another cluster. */
  async startStranger(nodeId: NodeId): Promise<{ readonly nodeFile: string; readonly ticketFile: string }> {
    const secret = join(this.directory, "other.secret");
    await writeFile(secret, randomBytes(32).toString("hex"), { mode: 0o600 });
    const nodeFile = await this.startNode(nodeId, secret);
    const words = ["cluster", "ticket", "--access", "admin", "--secret-file", secret, "--node-file", nodeFile];
    const { stdout } = await promisify(execFile)(process.execPath, ["--conditions=@aspenjs/source", CLI, ...words]);
    const ticketFile = join(this.directory, "other.ticket");
    await writeFile(ticketFile, stdout, { mode: 0o600 });
    return { nodeFile, ticketFile };
  }

  /** Writes and reads until `stop`. */
  load(): void {
    this.#load = this.#writeAndRead();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#load;
    await this.client.close();
    for (const program of this.#programs.toReversed()) await endProgram(program);
    await rm(this.directory, { recursive: true });
  }

  async leader(): Promise<NodeId> {
    for (;;) {
      const leader = await this.client.cluster.getLeader();
      if (leader !== undefined) return leader.nodeId;
      await delay(POLL_MS);
    }
  }

  /** With SIGKILL. `aspen up` starts the node again. */
  async kill(nodeId: NodeId): Promise<void> {
    await this.#signal(nodeId, "SIGKILL");
  }

  /** Freezes the three nodes or lets them continue. To a client, frozen nodes look like a cut network. */
  async signalNodes(signal: "SIGSTOP" | "SIGCONT"): Promise<void> {
    for (const nodeId of [1, 2, 3]) await this.#signal(nodeId, signal);
  }

  /** Replaces the cluster secret and retires the old one, which ends all earlier tickets. */
  async rotateSecret(): Promise<void> {
    const secretName = (await this.client.rotateSecret({ step: "look" })).rotation.current;
    let { rotation } = await this.client.rotateSecret({ step: "begin", secretName });
    for (let attempt = 0; rotation.phase === "offered" && attempt < 1_000; attempt += 1) {
      await delay(POLL_MS);
      ({ rotation } = await this.client.rotateSecret({ step: "begin", secretName }));
    }
    await using client = await connect(await this.client.issueTicket({ access: "admin" }));
    await client.rotateSecret({ step: "finish", secretName: rotation.current });
  }

  async #signal(nodeId: NodeId, signal: NodeJS.Signals): Promise<void> {
    const text = await readFile(join(this.directory, ".aspen", String(nodeId), "node.json"), "utf8");
    process.kill((JSON.parse(text) as { readonly pid: number }).pid, signal);
  }

  async #writeAndRead(): Promise<void> {
    for (let count = 0; !this.#stopping.signal.aborted; count += 1) {
      const key = `load/${count % 500}`;
      try {
        await this.client.store.write({ kind: "set", key, value: new TextEncoder().encode(`value ${count}`) });
        await this.client.store.get({ key });
      } catch (error) {
        // While there is no leader, and after the secret of the ticket was retired.
        if (!(error instanceof AspenError)) throw error;
      }
      await delay(POLL_MS);
    }
  }
}

async function isWritten(path: string): Promise<boolean> {
  try {
    return (await readFile(path, "utf8")).endsWith("}\n");
  } catch (error) {
    if (isMissingFile(error)) return false;
    throw error;
  }
}
