import { spawn, spawnSync, type ChildProcess, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { cleanUpOnExit, TemporaryDirectory } from "./clean-up.ts";

export const HOST = "127.0.0.1";
const START_MS_MAX = 120_000;
const RUN_MS_MAX = 1_800_000;
const POLL_MS = 50;
const LOG_CHARACTERS_MAX = 2_000;

export function isInstalled(program: string): boolean {
  return spawnSync(program, ["--version"], { stdio: "ignore" }).error === undefined;
}

/** Runs a program to its end, or until this process exits. @returns what it printed, unless that goes to `stdout` */
export async function runProgram(
  [program = "", ...words]: readonly string[],
  { stdout, ...options }: Pick<SpawnOptions, "cwd" | "env"> & { readonly stdout?: number } = {},
): Promise<string> {
  // A signal sets the time limit, because spawn's option `timeout` would keep this process alive if the program is
  // missing.
  const signal = AbortSignal.timeout(RUN_MS_MAX);
  const child = spawn(program, words, { ...options, stdio: ["ignore", stdout ?? "pipe", "pipe"], signal });
  const kill = cleanUpOnExit(() => child.kill("SIGKILL"));
  let output = "";
  let errors = "";
  child.stdout?.on("data", (chunk: Buffer) => (output += chunk.toString()));
  child.stderr?.on("data", (chunk: Buffer) => (errors = (errors + chunk.toString()).slice(-LOG_CHARACTERS_MAX)));
  await once(child, "close").finally(kill);
  if (child.exitCode === 0) return output;
  const ending = child.exitCode ?? child.signalCode;
  throw new Error(
    `${[program, ...words].join(" ")} ended with ${ending}: ${errors || output.slice(-LOG_CHARACTERS_MAX)}`,
  );
}

/** Writes the file system that contains the path to the disk, so that a later measurement does not pay for that. */
export async function syncDisk(path: string): Promise<void> {
  await runProgram(["sync", "--file-system", path]);
}

/** Repeats the probe, which may fail meanwhile, until it has a result. */
export async function untilReady<Result>(
  server: { readonly isRunning: boolean; readonly log: string },
  probe: () => Promise<Result | false | undefined>,
  waitMsMax = START_MS_MAX,
): Promise<Result> {
  let cause: unknown = "no result";
  for (
    const endMs = performance.now() + waitMsMax;
    server.isRunning && performance.now() < endMs;
    await sleep(POLL_MS)
  ) {
    try {
      const result = await probe();
      if (result !== undefined && result !== false) return result;
    } catch (error) {
      cause = error;
    }
  }
  const state = server.isRunning ? `is not ready after ${waitMsMax / 1_000} s` : "has ended";
  throw new Error(`a server ${state}: ${String(cause)}\n${server.log.slice(-LOG_CHARACTERS_MAX)}`, { cause });
}

/** The processes of another system, with their data in a temporary folder. */
export class Servers {
  readonly #program: string;
  readonly #folder = new TemporaryDirectory();
  readonly #processes: ChildProcess[] = [];
  /** The working directory of the processes. */
  readonly directory = this.#folder.path;
  /** The last characters that the processes have printed. */
  log = "";

  constructor(program: string) {
    this.#program = program;
  }

  /** Whether all processes still run, not counting those that this process has killed. */
  get isRunning(): boolean {
    return this.#processes.every(({ killed, exitCode, signalCode }) => killed || (exitCode ?? signalCode) === null);
  }

  start(commandLine: readonly string[]): ChildProcess {
    const child = spawn(this.#program, commandLine, { cwd: this.directory, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => (this.log = (this.log + chunk.toString()).slice(-LOG_CHARACTERS_MAX)));
    }
    this.#processes.push(child);
    return child;
  }

  readonly stop = cleanUpOnExit(() => {
    for (const child of this.#processes) child.kill("SIGKILL");
    this.#folder.remove();
  });
}
