import { spawn, type ChildProcess } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFailed, onTestFinished, vi } from "vitest";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));
/** A limit for a hanging process. */
const END_MS_MAX = 120_000;
const SHOWN_LOG_CHARS = 5_000;

type StdioOptions = "ignore" | "pipe" | number;

interface NodeProgramOptions {
  readonly input?: StdioOptions;
  readonly errors?: StdioOptions;
  /** If the test has one, so has the program. */
  readonly hasTerminal?: boolean;
  /** Another user than that of the test, which only root can choose. */
  readonly userId?: number;
}

export interface NodeProgramEnd {
  readonly exitCode: number | null;
  readonly output: string;
  readonly errors: string;
}

/** `aspen-node` as a process, without the variables of the test's own environment. */
export class NodeProgram {
  readonly child: ChildProcess;
  readonly ended: Promise<NodeProgramEnd>;
  #errors = "";

  constructor(
    words: readonly string[],
    workingDirectory: string,
    variables: Readonly<Record<string, string>> = {},
    { input = "ignore", errors = "pipe", hasTerminal = true, userId }: NodeProgramOptions = {},
  ) {
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("ASPEN_"));
    this.child = spawn(process.execPath, ["--conditions=@aspenjs/source", MAIN, ...words], {
      cwd: workingDirectory,
      env: { ...Object.fromEntries(inherited), ...variables },
      stdio: [input, "pipe", errors],
      detached: !hasTerminal,
      ...(userId === undefined ? {} : { uid: userId, gid: userId }),
      timeout: END_MS_MAX,
      killSignal: "SIGKILL",
    });
    let output = "";
    this.child.stdout?.setEncoding("utf8").on("data", (text: string) => (output += text));
    this.child.stderr?.setEncoding("utf8").on("data", (text: string) => (this.#errors += text));
    this.ended = new Promise((resolve, reject) => {
      this.child.once("error", reject);
      this.child.once("close", (exitCode) => resolve({ exitCode, output, errors: this.#errors }));
    });
  }

  get log(): string {
    return this.#errors;
  }

  /** Resolves when the log contains the text. */
  async logged(text: string): Promise<void> {
    await vi.waitUntil(() => this.#errors.includes(text), { timeout: END_MS_MAX, interval: 20 });
  }

  /** Resolves with the content of `node.json` when the node listens. */
  async listening(nodeFile: string): Promise<unknown> {
    let text = "";
    await vi.waitUntil(
      async () => {
        if (this.child.exitCode !== null) throw new Error((await this.ended).errors);
        if (existsSync(nodeFile)) text = await readFile(nodeFile, "utf8");
        return text.endsWith("}\n");
      },
      { timeout: END_MS_MAX, interval: 20 },
    );
    return JSON.parse(text);
  }
}

/** A folder in which the test starts programs. Both are gone when the test has finished. */
export async function createProgramFolder() {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  const started: NodeProgram[] = [];
  onTestFailed(() => console.error(started.map(({ log }) => log.slice(-SHOWN_LOG_CHARS)).join("\n\n")));
  onTestFinished(async () => {
    for (const { child } of started) child.kill("SIGKILL");
    await Promise.all(started.map(({ ended }) => ended));
    await rm(root, { recursive: true });
  });
  const startWith = (options: NodeProgramOptions, ...words: readonly string[]): NodeProgram => {
    const program = new NodeProgram(words, root, {}, options);
    started.push(program);
    return program;
  };
  const start = (...words: readonly string[]): NodeProgram => startWith({}, ...words);
  return { root, start, startWith };
}

/** Waits for the program to exit with 0. A failure shows what the program has printed to its standard error. */
export async function expectSuccess(program: NodeProgram): Promise<void> {
  const { exitCode, errors } = await program.ended;
  expect(exitCode, errors).toBe(0);
}
