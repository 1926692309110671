import { spawn, type ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));

export interface CommandRunOptions {
  /** The ticket that the command gets as `ASPEN_TICKET`, usually an administrator's. */
  readonly ticket: string;
  readonly input?: string;
  /** The value of `--deadline`, which limits each call to the cluster. Default: 30 seconds. */
  readonly deadline?: string;
  /** A command prefix, such as `ip netns exec NAME`. It must run the command under its own process id. */
  readonly wrapper?: readonly string[];
}

/** A running `aspen` process: what it has printed so far, and how it ends. */
export class CommandRun {
  readonly child: ChildProcess;
  readonly text = { output: "", errors: "" };
  readonly exitCode: Promise<number | null>;

  constructor(words: readonly string[], options: CommandRunOptions) {
    const { ticket, input = "", deadline = "30s", wrapper = [] } = options;
    const command = [
      ...wrapper,
      process.execPath,
      "--conditions=@aspenjs/source",
      MAIN,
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

  /** Waits until the process has ended, and returns its exit code and output. */
  async ended(): Promise<{ readonly exitCode: number | null; readonly output: string; readonly errors: string }> {
    return { exitCode: await this.exitCode, ...this.text };
  }

  /** Kills the process with SIGKILL, unless it has already ended. */
  kill(): void {
    this.child.kill("SIGKILL");
  }
}
