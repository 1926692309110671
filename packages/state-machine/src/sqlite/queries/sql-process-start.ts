import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { processScript, type ScriptProcess } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits as limits } from "../../limits.ts";
import { script } from "./sql-process.script.ts";

const SCRIPT_ARGUMENTS = [String(limits.sqlProcessGraceMs), String(limits.sqlProcessBytesMax)];
const HEAP_MEBIBYTES_MAX = 128;
/** Up to this size, creating a process takes a few milliseconds. */
const SMALL_PROCESS_KIBIBYTES_MAX = 256 * 1_024;

const OPTIONS = {
  serialization: "advanced",
  // A node without a console would open a window for each process.
  windowsHide: true,
  // Queries must not see the environment of the node.
  env: process.platform === "win32" ? { SystemRoot: process.env["SystemRoot"] } : { SQLITE_USE_URI: "1" },
} as const satisfies SpawnOptions;

/** Waits for a line, and becomes the program that its arguments name. Without its parent it reads the end, and exits. */
const WAITING_SHELL = ["-c", `trap "" INT; read -r _ && unset PWD OLDPWD && exec "$@"`, "aspen-sql"];

/** @throws AspenError `unsupported` if this program cannot start Node.js */
export function startSqlProcess(): ChildProcess {
  const { command, words, variables, input } = sqlProgram();
  const env = { ...OPTIONS.env, ...variables };
  const child = spawn(command, words, { ...OPTIONS, env, stdio: ["pipe", "ignore", "inherit", "ipc"] });
  // The end of the process reports the failure.
  child.stdin?.on("error", () => {}).end(input);
  return child;
}

function sqlProgram(): ScriptProcess {
  const program = processScript(script);
  return { ...program, words: [`--max-old-space-size=${HEAP_MEBIBYTES_MAX}`, ...program.words, ...SCRIPT_ARGUMENTS] };
}

/**
 * Processes that were created early and start when they are needed. Creating one copies the page tables of this process. With
 * gigabytes of memory that holds up the event loop, and then each page takes a fault at its next change: applying entries takes
 * several times as long for a while. Until it starts, such a process is a shell, which takes less than 2 MiB.
 */
export class PreparedSqlProcesses {
  readonly #waiting: ChildProcess[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** @param delayMs keeps their creation out of the start. It is ignored in a process that is large already. */
  constructor(count: number, delayMs = 0) {
    // Windows has no such shell, and Bun and Deno set up the channel to a child in ways of their own.
    if (process.platform === "win32" || "bun" in process.versions || "deno" in process.versions) return;
    if (delayMs === 0 || process.resourceUsage().maxRSS > SMALL_PROCESS_KIBIBYTES_MAX) this.#prepare(count);
    else this.#timer = setTimeout(() => this.#prepare(count), delayMs).unref();
  }

  /** Starts one. `undefined` when there is none left. */
  start(): ChildProcess | undefined {
    for (let next = this.#waiting.pop(); next !== undefined; next = this.#waiting.pop()) {
      // Without a shell, there is no process. Others may have been killed.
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
      // The system has no memory for a process, or the program cannot start one. A query then tries it again, and reports the reason.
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
  // It does not keep this process alive.
  shell.unref();
  shell.channel?.unref();
  // Whether it can still be started is checked then.
  shell.on("error", () => {});
  shell.stdin?.on("error", () => {});
  return shell;
}
