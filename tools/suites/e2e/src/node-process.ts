import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, readlink, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import { memorySettings } from "../../../../apps/node/src/process-memory.ts";
import { freePort } from "../../../support/helpers/free-ports.ts";

const NODE_MAIN = fileURLToPath(new URL("../../../../apps/node/src/main.ts", import.meta.url));
/** The time limit of a start. It is generous: five nodes on a busy machine with two cores can need half a minute. */
const START_MS_MAX = 90_000;
const STOP_MS_MAX = 15_000;
const POLL_MS = 20;
const LOG_CHARACTERS_MAX = 200_000;

export interface NodeProcessOptions {
  readonly nodeId: NodeId;
  readonly dataDirectory: string;
  /** The file with the cluster's secret. Without it, the node uses a join ticket or creates a secret of its own. */
  readonly secretFile?: string | undefined;
  readonly flags?: readonly string[];
  /** The main file of `aspen-node`, for running another release. Default: that of the current sources. */
  readonly main?: string;
  /** Flags for Node.js and V8 instead of for Aspen, such as a heap limit. */
  readonly engineFlags?: readonly string[];
  /** The listen address for the first start. Default: a free port on loopback. */
  readonly listen?: string;
  /** A command prefix, such as a tracer. It must run the node under the process id that was spawned. */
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

  /** The node's last listen address without its peer id, which a restart or a replacement process can use again. */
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

  /**
   * The complete lines of `log`. The unfinished last line is left out, and so is the first if the log was shortened.
   */
  get logLines(): readonly string[] {
    return this.#log.split("\n").slice(this.#isLogCut ? 1 : 0, -1);
  }

  /**
   * Starts the process, and resolves when it listens. The first start picks a port, and later starts use the same one.
   */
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
      // Without these V8 flags, the node would restart itself in order to set them.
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
      // The node exits when its standard input closes, so an interrupted or killed test run leaves no node behind.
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

  /** Returns the resident memory without mapped files, whose pages come and go with the system's memory pressure. */
  async anonymousBytes(): Promise<number> {
    return this.#statusBytes("RssAnon");
  }

  /** Counts the process's connections and listening sockets, including those that Node.js itself uses. */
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
