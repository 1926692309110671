import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { processScript, type ScriptProcess } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits as limits } from "../../limits.ts";
import { script } from "./sql-process.script.ts";

const SCRIPT_ARGUMENTS = [String(limits.sqlProcessGraceMs), String(limits.sqlProcessBytesMax)];
const HEAP_MEBIBYTES_MAX = 128;
/** While this process has at most this much memory, forking a child takes only a few milliseconds. */
const SMALL_PROCESS_KIBIBYTES_MAX = 256 * 1_024;

const OPTIONS = {
  serialization: "advanced",
  // On Windows, a node without a console would otherwise open a window for each query process.
  windowsHide: true,
  // Queries must not see the environment of the node.
  env: process.platform === "win32" ? { SystemRoot: process.env["SystemRoot"] } : { SQLITE_USE_URI: "1" },
} as const satisfies SpawnOptions;

/**
 * The arguments for a shell that waits for a line on its input, and then runs the given program by `exec`. If the
 * parent ends first, the shell reads the end of the input and exits.
 */
const WAITING_SHELL = ["-c", `trap "" INT; read -r _ && unset PWD OLDPWD && exec "$@"`, "aspen-sql"];

/** @throws AspenError `unsupported` if this program cannot start Node.js */
export function startSqlProcess(): ChildProcess {
  const { command, words, variables, input } = sqlProgram();
  const env = { ...OPTIONS.env, ...variables };
  const child = spawn(command, words, { ...OPTIONS, env, stdio: ["pipe", "ignore", "inherit", "ipc"] });
  // An error on the child's input is ignored, because the child's exit reports the failure.
  child.stdin?.on("error", () => {}).end(input);
  return child;
}

function sqlProgram(): ScriptProcess {
  const program = processScript(script);
  return { ...program, words: [`--max-old-space-size=${HEAP_MEBIBYTES_MAX}`, ...program.words, ...SCRIPT_ARGUMENTS] };
}

/**
 * Query processes that are forked early, and started when they are needed. A fork copies the page tables of this
 * process. With gigabytes of memory that blocks the event loop, and afterwards the first write to each page causes a
 * page fault, so applying entries is several times slower for a while. Until it is started, such a process is a waiting
 * shell, which takes less than 2 MiB.
 */
export class PreparedSqlProcesses {
  readonly #waiting: ChildProcess[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** @param delayMs postpones the forks, so that they do not slow the node's start. A large process forks at once. */
  constructor(count: number, delayMs = 0) {
    // No process is prepared on Windows, which has no such shell, or in Bun and Deno, which set up IPC in their own
    // ways.
    if (process.platform === "win32" || "bun" in process.versions || "deno" in process.versions) return;
    if (delayMs === 0 || process.resourceUsage().maxRSS > SMALL_PROCESS_KIBIBYTES_MAX) this.#prepare(count);
    else this.#timer = setTimeout(() => this.#prepare(count), delayMs).unref();
  }

  /** Turns a waiting shell into a query process, and returns it. Returns `undefined` if no shell is left. */
  start(): ChildProcess | undefined {
    for (let next = this.#waiting.pop(); next !== undefined; next = this.#waiting.pop()) {
      // Skip a shell that could not be spawned, or that was killed while it waited.
      if (next.pid === undefined || next.exitCode !== null || next.signalCode !== null) continue;
      next.stdin?.end(`\n${sqlProgram().input}`);
      return next;
    }
    return undefined;
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const { stdin } of this.#waiting.splice(0)) stdin?.end();
  }

  #prepare(count: number): void {
    try {
      while (this.#waiting.length < count) this.#waiting.push(prepareProcess());
    } catch {
      // The system has no memory for a process, or this program cannot start one. The error is ignored, because a query
      // tries again and reports the reason.
    }
  }
}

function prepareProcess(): ChildProcess {
  const { command, words, variables } = sqlProgram();
  const shell = spawn("/bin/sh", [...WAITING_SHELL, command, ...words], {
    ...OPTIONS,
    env: { ...OPTIONS.env, ...variables },
    stdio: ["pipe", "ignore", "inherit", "ipc"],
  });
  // The waiting shell must not keep this process alive.
  shell.unref();
  shell.channel?.unref();
  // Errors are ignored here, because `start` checks whether the shell is alive before it uses it.
  shell.on("error", () => {});
  shell.stdin?.on("error", () => {});
  return shell;
}
