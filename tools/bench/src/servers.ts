import { spawn, spawnSync, type ChildProcess, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const HOST = "127.0.0.1";
const START_MS_MAX = 120_000;
const RUN_MS_MAX = 1_800_000;

export function isInstalled(program: string): boolean {
  return spawnSync(program, ["--version"], { stdio: "ignore" }).error === undefined;
}

/** All are held at the same time, so that they differ. */
export async function freePorts(count: number): Promise<number[]> {
  const listeners = Array.from({ length: count }, () => createServer().listen(0, HOST));
  await Promise.all(listeners.map((listener) => once(listener, "listening")));
  const ports = listeners.map((listener) => (listener.address() as AddressInfo).port);
  await Promise.all(listeners.map((listener) => once(listener.close(), "close")));
  return ports;
}

/** Runs a program to its end, or until this process exits. @returns what it printed, unless that goes to `stdout` */
export async function runProgram(
  [program = "", ...words]: readonly string[],
  { stdout, ...options }: Pick<SpawnOptions, "cwd" | "env"> & { readonly stdout?: number } = {},
): Promise<string> {
  const child = spawn(program, words, { ...options, stdio: ["ignore", stdout ?? "pipe", "pipe"], timeout: RUN_MS_MAX });
  const kill = (): void => void child.kill("SIGKILL");
  // Before the listeners that remove its files.
  process.prependOnceListener("exit", kill);
  let output = "";
  let errors = "";
  child.stdout?.on("data", (chunk: Buffer) => (output += chunk.toString()));
  child.stderr?.on("data", (chunk: Buffer) => (errors = (errors + chunk.toString()).slice(-2_000)));
  await once(child, "close").finally(() => process.off("exit", kill));
  if (child.exitCode === 0) return output;
  const ending = child.exitCode ?? child.signalCode;
  throw new Error(`${[program, ...words].join(" ")} ended with ${ending}: ${errors || output.slice(-2_000)}`);
}

/** The processes of another system, with their data in a temporary folder. */
export class Servers {
  readonly #program: string;
  /** The working directory of the processes. */
  readonly directory = mkdtempSync(join(tmpdir(), "aspen-bench-"));
  readonly #processes: ChildProcess[] = [];
  #output = "";

  /** @param commandLines the arguments of each process */
  constructor(program: string, commandLines: readonly (readonly string[])[] = []) {
    this.#program = program;
    process.once("exit", this.stop);
    for (const commandLine of commandLines) this.start(commandLine);
  }

  start(commandLine: readonly string[]): ChildProcess {
    const child = spawn(this.#program, commandLine, { cwd: this.directory, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => (this.#output = (this.#output + chunk.toString()).slice(-2_000)));
    }
    this.#processes.push(child);
    return child;
  }

  /** Repeats the probe until it has a result. */
  async untilReady<Result>(probe: (output: string) => Promise<Result | undefined>): Promise<Result> {
    const endMs = performance.now() + START_MS_MAX;
    let cause: unknown;
    while (performance.now() < endMs && this.#processes.every(({ exitCode }) => exitCode === null)) {
      try {
        const result = await probe(this.#output);
        if (result !== undefined) return result;
      } catch (error) {
        cause = error;
      }
      await sleep(50);
    }
    throw new Error(`${this.#program} did not start:\n${this.#output}`, { cause });
  }

  readonly stop = (): void => {
    process.off("exit", this.stop);
    for (const child of this.#processes) child.kill("SIGKILL");
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  };
}
