/** Runs command lines with bash, each in its own process group, so that all processes they start can be ended. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";

/** The timeout of each wait. It is generous, because it is meant to catch hangs, not slowness. */
const WAIT_MS_MAX = 120_000;
const POLL_MS = 50;
const SHOWN_CHARACTERS_MAX = 1_500;

const running = new Set<Job>();
// The jobs are killed explicitly, because Ctrl-C in the terminal does not reach their process groups.
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => {
    for (const job of running) job.signal("SIGKILL");
    process.kill(process.pid, signal);
  });
}

export class Job {
  readonly #line: string;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #output = "";

  constructor(line: string, cwd: string, env: NodeJS.ProcessEnv) {
    this.#line = line;
    this.#child = spawn("bash", ["-e", "-o", "pipefail", "-c", line], { cwd, env, detached: true });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => (this.#output += text));
    }
    // Write errors are ignored, because a command may exit without reading its input.
    this.#child.stdin.on("error", () => {});
    running.add(this);
    this.#closed = once(this.#child, "close").then(() => running.delete(this));
  }

  /** Standard output and standard error. */
  get output(): string {
    return stripVTControlCharacters(this.#output);
  }

  type(text: string): void {
    this.#child.stdin.write(text);
  }

  endInput(text = ""): void {
    this.#child.stdin.end(text);
  }

  /** Waits until the output matches. @param poke is called repeatedly meanwhile, to provoke that output */
  async waitFor(pattern: RegExp, poke?: () => Promise<unknown>): Promise<void> {
    const endMs = performance.now() + WAIT_MS_MAX;
    while (!pattern.test(this.output)) {
      if (!running.has(this) || performance.now() > endMs) throw this.failure(`has not printed ${pattern}`);
      await poke?.();
      await delay(POLL_MS);
    }
  }

  /** Waits for the job to exit. @throws Error if it ends with another exit code than `expected` */
  async expectExit(expected = 0): Promise<void> {
    const timer = setTimeout(() => this.signal("SIGKILL"), WAIT_MS_MAX);
    await this.#closed;
    clearTimeout(timer);
    const { exitCode, signalCode } = this.#child;
    if (exitCode !== expected) throw this.failure(`ended with ${exitCode ?? signalCode}`);
  }

  /** Sends SIGINT, as Ctrl-C does, and expects the job to exit with code 0. */
  async interrupt(): Promise<void> {
    this.signal("SIGINT");
    await this.expectExit();
  }

  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.#closed;
  }

  signal(name: NodeJS.Signals): void {
    if (!running.has(this) || this.#child.pid === undefined) return;
    try {
      process.kill(-this.#child.pid, name);
    } catch (error) {
      // `ESRCH` is ignored, because it means that the process group has just ended.
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }

  failure(what: string): Error {
    return new Error(`${this.#line} ${what}\n${this.output.slice(-SHOWN_CHARACTERS_MAX).trimEnd()}`);
  }
}

export class Shell {
  readonly directory: string;
  /** The environment variables for the command lines that are started from now on. */
  readonly variables: NodeJS.ProcessEnv;
  readonly #jobs: Job[] = [];

  constructor(directory: string, variables: NodeJS.ProcessEnv) {
    this.directory = directory;
    this.variables = { ...variables };
  }

  start(line: string): Job {
    const job = new Job(line, this.directory, this.variables);
    this.#jobs.push(job);
    return job;
  }

  /** Runs a command line to its end and returns its output. Rejects if it fails. */
  async run(line: string): Promise<string> {
    const job = this.start(line);
    job.endInput();
    await job.expectExit();
    return job.output;
  }

  async close(): Promise<void> {
    await Promise.all(this.#jobs.map((job) => job.kill()));
  }
}
