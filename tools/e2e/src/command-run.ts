import { spawn, type ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../../../apps/cli/src/main.ts", import.meta.url));

export interface CommandRunOptions {
  /** An administrator's ticket, or the one that the command is to use. */
  readonly ticket: string;
  readonly input?: string;
  /** For each call to the cluster, unless the arguments say otherwise. */
  readonly deadline?: string;
  /** A program and its arguments that runs the command under the same process id. */
  readonly wrapper?: readonly string[];
  /** The main file of `aspen`; that of the current sources unless given. */
  readonly main?: string;
}

/** A running `aspen` process: what it has printed so far, and how it ends. */
export class CommandRun {
  readonly child: ChildProcess;
  readonly text = { output: "", errors: "" };
  readonly exitCode: Promise<number | null>;

  constructor(words: readonly string[], options: CommandRunOptions) {
    const { ticket, input = "", deadline = "30s", wrapper = [], main = MAIN } = options;
    const command = [
      ...wrapper,
      process.execPath,
      "--conditions=@aspenjs/source",
      main,
      ...words,
      "--deadline",
      deadline,
    ];
    const child = spawn(command[0] ?? process.execPath, command.slice(1), {
      env: { ...process.env, ASPEN_TICKET: ticket },
      stdio: ["pipe", "pipe", "pipe"],
    });
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => (this.text.output += chunk));
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => (this.text.errors += chunk));
    child.stdin.end(input);
    this.child = child;
    this.exitCode = new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("close", resolve);
    });
  }

  /** Resolves when it has ended by itself. */
  async ended(): Promise<{ readonly exitCode: number | null; readonly output: string; readonly errors: string }> {
    return { exitCode: await this.exitCode, ...this.text };
  }

  /** Does nothing when the process has ended. */
  kill(): void {
    this.child.kill("SIGKILL");
  }
}
