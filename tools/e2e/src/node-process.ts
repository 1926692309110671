import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, readlink, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeId, NodeRecord } from "@aspenjs/api";
import { memorySettings } from "../../../apps/node/src/process-memory.ts";
import { freePort } from "../../workspace/free-ports.ts";

const NODE_MAIN = fileURLToPath(new URL("../../../apps/node/src/main.ts", import.meta.url));
/** Five nodes on a busy machine with two cores have needed half a minute. */
const START_MS_MAX = 90_000;
const STOP_MS_MAX = 15_000;
const POLL_MS = 20;
const LOG_CHARACTERS_MAX = 200_000;

export interface NodeProcessOptions {
  readonly nodeId: NodeId;
  readonly dataDirectory: string;
  /** Left out: the node has a join ticket, or makes a secret of its own. */
  readonly secretFile?: string | undefined;
  readonly flags?: readonly string[];
  /** The main file of `aspen-node` in another release; that of the current sources unless given. */
  readonly main?: string;
  /** For V8 itself, such as a limit of the heap. */
  readonly engineFlags?: readonly string[];
  /** Where to listen at the first start; a free port of loopback unless given. */
  readonly listen?: string;
  /** A program and its arguments that runs the node under the same process id, such as a tracer. */
  readonly wrapper?: readonly string[];
}

/** One `aspen-node` process, which tests start, signal, kill and restart. */
export class NodeProcess {
  readonly options: NodeProcessOptions;
  #child: ChildProcess | undefined;
  #exited: Promise<unknown> = Promise.resolve();
  #record: NodeRecord | undefined;
  #log = "";
  #isLogCut = false;

  constructor(options: NodeProcessOptions) {
    this.options = options;
  }

  get nodeId(): NodeId {
    return this.options.nodeId;
  }

  get record(): NodeRecord {
    if (this.#record === undefined) throw new Error(`node ${this.nodeId} has not started yet`);
    return this.#record;
  }

  get address(): string {
    const address = this.record.addresses[0];
    if (address === undefined) throw new Error(`node ${this.nodeId} listens nowhere`);
    return address;
  }

  /** Where it listened last, without its peer id: for a later start, or for another process in its place. */
  get listen(): string | undefined {
    return this.#record?.addresses[0]?.replace(/\/p2p\/.*$/, "");
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`node ${this.nodeId} does not run`);
    return pid;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** The end of what the process wrote to standard error. */
  get log(): string {
    return this.#log;
  }

  /** The whole lines of the log that is held: the last line may be incomplete, and so may the first after a cut. */
  get logLines(): readonly string[] {
    return this.#log.split("\n").slice(this.#isLogCut ? 1 : 0, -1);
  }

  /** The first start picks a port; later ones keep it. */
  async start(): Promise<void> {
    const {
      nodeId,
      dataDirectory,
      secretFile,
      flags = [],
      main = NODE_MAIN,
      engineFlags = [],
      wrapper = [],
    } = this.options;
    const listen = this.listen ?? this.options.listen ?? `/ip4/127.0.0.1/tcp/${await freePort()}`;
    const announced = join(dataDirectory, "node.json");
    await rm(announced, { force: true });
    const command = [
      ...wrapper,
      process.execPath,
      // The node would start itself again to set them.
      ...memorySettings.engineFlags,
      ...engineFlags,
      "--conditions=@aspenjs/source",
      main,
      "--data-dir",
      dataDirectory,
      ...(secretFile === undefined ? [] : ["--secret-file", secretFile]),
      "--node-id",
      String(nodeId),
      "--listen",
      listen,
      // A test run that is interrupted or killed leaves no node behind: its end of standard input closes.
      "--exit-with-parent",
      ...flags,
    ];
    const child = spawn(command[0] ?? process.execPath, command.slice(1), {
      stdio: ["pipe", "ignore", "pipe"],
      env: { ...memorySettings.variables, ...process.env },
    });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      const log = this.#log + text;
      this.#isLogCut ||= log.length > LOG_CHARACTERS_MAX;
      this.#log = log.slice(-LOG_CHARACTERS_MAX);
    });
    this.#child = child;
    this.#exited = once(child, "exit").then(() => {
      if (this.#child === child) this.#child = undefined;
    });
    this.#record = await this.#awaitRecord(announced);
  }

  signal(signal: NodeJS.Signals): void {
    process.kill(this.pid, signal);
  }

  /** Ends the process with SIGKILL. */
  async kill(): Promise<void> {
    if (this.#child === undefined) return;
    this.signal("SIGKILL");
    await this.#exited;
  }

  async stop(): Promise<void> {
    if (this.#child === undefined) return;
    this.signal("SIGCONT");
    this.signal("SIGTERM");
    const patience = setTimeout(() => this.#child?.kill("SIGKILL"), STOP_MS_MAX);
    await this.#exited;
    clearTimeout(patience);
  }

  /** User and system time spent so far, all threads, in microseconds. */
  async cpuMicros(): Promise<number> {
    const fields = (await readFile(`/proc/${this.pid}/stat`, "utf8")).split(") ")[1]?.split(" ") ?? [];
    const clockTicks = Number(fields[11]) + Number(fields[12]);
    return clockTicks * 10_000;
  }

  async residentBytes(): Promise<number> {
    return this.#statusBytes("VmRSS");
  }

  /** Private memory only: the pages of mapped files come and go with the memory pressure of the system. */
  async anonymousBytes(): Promise<number> {
    return this.#statusBytes("RssAnon");
  }

  /** Connections and listening sockets, with those that Node itself uses. */
  async socketCount(): Promise<number> {
    const folder = `/proc/${this.pid}/fd`;
    const targets = await Promise.all(
      (await readdir(folder)).map((name) => readlink(join(folder, name)).catch(() => "closed meanwhile")),
    );
    return targets.filter((target) => target.startsWith("socket:")).length;
  }

  async #statusBytes(field: "VmRSS" | "RssAnon"): Promise<number> {
    const status = await readFile(`/proc/${this.pid}/status`, "utf8");
    return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1] ?? 0) * 1_024;
  }

  async #awaitRecord(path: string): Promise<NodeRecord> {
    const endMs = performance.now() + START_MS_MAX;
    while (performance.now() < endMs) {
      if (this.#child === undefined) throw new Error(`node ${this.nodeId} ended while starting:\n${this.#log}`);
      const text = await readFile(path, "utf8").catch(() => "");
      if (text.endsWith("}\n")) {
        const { peerId, addresses } = JSON.parse(text) as NodeRecord;
        return { nodeId: this.nodeId, peerId, addresses };
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    throw new DOMException(
      `node ${this.nodeId} does not listen after ${START_MS_MAX} ms:\n${this.#log}`,
      "TimeoutError",
    );
  }
}
