/**
 * Runs one `aspen-node` as a child process, and restarts it when it exits.
 *
 * IP1  There is at most one process at a time. It has its own process group, so that Ctrl-C in the terminal reaches only
 *      the parent, which then stops its nodes.
 * IP2  The child holds the other end of a pipe, and exits when the parent is gone, even if the parent was killed.
 * IP3  A process that exits unexpectedly is restarted after an increasing delay.
 * IP4  After `stop` no process runs, and none is started.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert, backoffMs } from "@aspenjs/runtime/internal";
import { makeDirectory, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { parseNodeFile, type NodeFile } from "@aspenjs/operator/internal/fs";
import { limits } from "../../../limits.ts";
import type { ClusterDirectory } from "./cluster-directory.ts";
import { LOCAL_HOST } from "./free-port.ts";
import { openNodeLog, readNodeError } from "./node-log.ts";

export type NodeState =
  | { readonly kind: "idle" }
  | { readonly kind: "starting"; readonly pid: number | undefined }
  | { readonly kind: "running"; readonly pid: number; readonly file: NodeFile }
  /** The process has exited, and will be restarted after `delayMs`. */
  | { readonly kind: "restarting"; readonly reason: string; readonly delayMs: number }
  /** The process was ended by `kill`, and is not restarted until `resume` is called. */
  | { readonly kind: "killed" }
  /** The process has exited too many times in a row, and is not restarted. */
  | { readonly kind: "failed"; readonly reason: string }
  | { readonly kind: "stopped" };

/** A command with the arguments that precede the options of the node. */
export interface NodeProgram {
  readonly command: string;
  readonly leadingArguments: readonly string[];
}

export interface NodeProcessOptions {
  readonly nodeId: NodeId;
  readonly port: number;
  readonly webSocketPort: number;
  readonly allowedOrigins: readonly string[];
  readonly directory: ClusterDirectory;
  readonly program: NodeProgram;
  readonly onChange: (node: NodeProcess) => void;
  /** The time between SIGTERM and SIGKILL. */
  readonly stopMs?: number;
}

const POLL_MS = 50;

export class NodeProcess {
  readonly nodeId: NodeId;
  readonly #options: NodeProcessOptions;
  readonly #backoff = new RestartBackoff();
  readonly #waiters = new Set<() => void>();
  #state: NodeState = { kind: "idle" };
  #child: ChildProcess | undefined;
  #exited: Promise<void> = Promise.resolve();
  #restartTimer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #isKilled = false;

  constructor(options: NodeProcessOptions) {
    this.nodeId = options.nodeId;
    this.#options = options;
  }

  get state(): NodeState {
    return this.#state;
  }

  get address(): string {
    return `/ip4/${LOCAL_HOST}/tcp/${this.#options.port}`;
  }

  get webSocketUrl(): string {
    return `ws://${LOCAL_HOST}:${this.#options.webSocketPort}`;
  }

  start(): void {
    void this.#run();
  }

  /** Resolves when the node listens, after any number of restarts. @throws AspenError when it has failed or was stopped */
  async running(): Promise<NodeFile> {
    for (;;) {
      if (this.#state.kind === "running") return this.#state.file;
      if (this.#state.kind === "failed") throw new AspenError("unavailable", this.#state.reason);
      if (this.#state.kind === "stopped") throw new AspenError("shutting_down", "the node was stopped");
      await this.#stateChange();
    }
  }

  /**
   * Waits for the first start: resolves when the node listens, or with `undefined` if its process exits before that.
   */
  async firstRun(): Promise<NodeFile | undefined> {
    while (this.#state.kind === "idle" || this.#state.kind === "starting") await this.#stateChange();
    return this.#state.kind === "running" ? this.#state.file : undefined;
  }

  /** Sends SIGKILL, and resolves when the process has exited. */
  async kill(): Promise<void> {
    this.#isKilled = true;
    clearTimeout(this.#restartTimer);
    this.killNow();
    await this.#exited;
    if (!this.#isStopped) this.#setState({ kind: "killed" });
  }

  /** Restarts the node after `kill`. */
  resume(): void {
    this.#isKilled = false;
    if (this.#state.kind === "killed") this.start();
  }

  /** Sends SIGTERM, then SIGKILL after a while. Resolves when the process has exited. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#restartTimer);
    // On Windows every signal kills a process at once, so the node is stopped cleanly by closing its standard input.
    if (process.platform === "win32") this.#child?.stdin?.end();
    else this.#child?.kill("SIGTERM");
    const killTimer = setTimeout(() => this.killNow(), this.#options.stopMs ?? limits.nodeStopMs);
    await this.#exited;
    clearTimeout(killTimer);
    this.#setState({ kind: "stopped" });
  }

  /** Sends SIGKILL to the process, without waiting for it to exit. */
  killNow(): void {
    this.#child?.kill("SIGKILL");
  }

  async #run(): Promise<void> {
    const exited = Promise.withResolvers<void>();
    this.#exited = exited.promise;
    const startedAtMs = performance.now();
    this.#setState({ kind: "starting", pid: undefined });
    const reason = await this.#runOnce();
    this.#child = undefined;
    this.#afterExit(reason, performance.now() - startedAtMs);
    exited.resolve();
  }

  /** Runs the node's process until it exits, and returns how it ended, as a phrase such as "exited with code 1". */
  async #runOnce(): Promise<string> {
    const exiting = new AbortController();
    try {
      const { reason } = await this.#spawn();
      const pid = this.#child?.pid;
      if (pid !== undefined) {
        this.#setState({ kind: "starting", pid });
        void this.#watchForListening(pid, exiting.signal);
      }
      return await reason;
    } catch (error) {
      return `could not be started: ${error instanceof Error ? error.message : String(error)}`;
    } finally {
      exiting.abort();
    }
  }

  /**
   * Starts the process. The promise of its exit reason is wrapped in an object, so that awaiting this method does not
   * wait for the exit.
   */
  async #spawn(): Promise<{ readonly reason: Promise<string> }> {
    const { nodeId, directory, program } = this.#options;
    await makeDirectory(directory.nodeDirectory(nodeId));
    const logPath = directory.nodeLogPath(nodeId);
    const log = await openNodeLog(logPath);
    try {
      const { size } = await log.stat();
      if (this.#isStopped || this.#isKilled) return { reason: Promise.resolve("was stopped before it started") };
      const child = spawn(program.command, [...program.leadingArguments, ...this.#nodeArguments()], {
        stdio: ["pipe", log.fd, log.fd],
        detached: true,
        windowsHide: true,
        env: inheritedVariables(),
      });
      this.#child = child;
      // Nothing is ever written to this pipe: the child only watches it, to exit when the parent is gone (IP2). An
      // error on it means that the child has exited, which `exitReason` handles.
      child.stdin?.on("error", () => {});
      return { reason: exitReason(child, () => readNodeError(logPath, size)) };
    } finally {
      await log.close();
    }
  }

  #nodeArguments(): readonly string[] {
    const { nodeId, directory, webSocketPort, allowedOrigins } = this.#options;
    return [
      "--data-dir",
      directory.nodeDirectory(nodeId),
      "--node-id",
      String(nodeId),
      "--listen",
      this.address,
      "--listen",
      `/ip4/${LOCAL_HOST}/tcp/${webSocketPort}/ws`,
      "--allowed-origins",
      allowedOrigins.join(","),
      "--secret-file",
      directory.secretPath,
      "--exit-with-parent",
    ];
  }

  /**
   * Polls `node.json`, which a node writes with its process ID once it listens. A node that takes too long is killed.
   */
  async #watchForListening(pid: number, exiting: AbortSignal): Promise<void> {
    const { nodeId, directory } = this.#options;
    const endMs = performance.now() + limits.nodeStartMs;
    while (!exiting.aborted) {
      const file = await readNodeFileIfPresent(directory.nodeFilePath(nodeId));
      if (exiting.aborted) return;
      if (file?.pid === pid) return this.#setState({ kind: "running", pid, file });
      if (performance.now() > endMs) return this.killNow();
      await delay(POLL_MS);
    }
  }

  #afterExit(reason: string, ranMs: number): void {
    if (this.#isStopped) return this.#setState({ kind: "stopped" });
    if (this.#isKilled) return this.#setState({ kind: "killed" });
    const delayMs = this.#backoff.delayAfter(ranMs);
    if (delayMs === undefined) {
      const log = this.#options.directory.nodeLogPath(this.nodeId);
      return this.#setState({ kind: "failed", reason: `node ${this.nodeId} keeps failing: it ${reason}; see ${log}` });
    }
    this.#setState({ kind: "restarting", reason, delayMs });
    this.#restartTimer = setTimeout(() => this.start(), delayMs);
  }

  #stateChange(): Promise<void> {
    return new Promise((resolve) => this.#waiters.add(resolve));
  }

  #setState(state: NodeState): void {
    this.#state = state;
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const wake of waiters) wake();
    this.#options.onChange(this);
  }
}

const SHORT_RUNS_MAX = 6;

/** Computes the delay before a node is restarted, which doubles with each short-lived run in a row. */
export class RestartBackoff {
  #shortRuns = 0;

  /** Returns the delay after a run that lasted `ranMs`, or `undefined` if the node should not be restarted again. */
  delayAfter(ranMs: number): number | undefined {
    if (ranMs >= limits.restartForgetMs) this.#shortRuns = 0;
    this.#shortRuns += 1;
    if (this.#shortRuns > SHORT_RUNS_MAX) return undefined;
    return backoffMs(limits.restartDelayMsMin, this.#shortRuns - 1, limits.restartDelayMsMax);
  }
}

/** Finds `aspen-node` of the installed package, or its sources if this program runs from sources. */
export function findNodeProgram(): NodeProgram {
  const require = createRequire(import.meta.url);
  const manifestPath = require.resolve("@aspenjs/node/package.json");
  const directory = dirname(manifestPath);
  if (import.meta.url.endsWith(".ts")) {
    const leadingArguments = ["--conditions=@aspenjs/source", join(directory, "src/main.ts")];
    return { command: process.execPath, leadingArguments };
  }
  const manifest = require(manifestPath) as { readonly bin?: Readonly<Record<string, string>> };
  const program = manifest.bin?.["aspen-node"];
  assert(program !== undefined, "@aspenjs/node has a program");
  return { command: process.execPath, leadingArguments: [join(directory, program)] };
}

async function exitReason(child: ChildProcess, readError: () => Promise<string | undefined>): Promise<string> {
  const end = await new Promise<string>((resolve) => {
    child.once("error", (error) => resolve(`could not be started: ${error.message}`));
    child.once("exit", (code, signal) => {
      resolve(signal === null ? `exited with code ${code ?? "unknown"}` : `was ended by ${signal}`);
    });
  });
  const error = await readError();
  return error === undefined ? end : `${end} (${error})`;
}

/** Returns the environment for a node, without the `ASPEN_` variables, which would otherwise change its settings. */
function inheritedVariables(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("ASPEN_")));
}

async function readNodeFileIfPresent(path: string): Promise<NodeFile | undefined> {
  try {
    return parseNodeFile(await readFile(path, "utf8"));
  } catch (error) {
    // The file may not exist yet, or this process may be out of file descriptors for a moment. The next poll tries
    // again.
    if (systemErrorCode(error) !== "") return undefined;
    throw error;
  }
}
