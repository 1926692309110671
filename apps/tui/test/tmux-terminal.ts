/** A real terminal, by tmux: what a user would see, and every byte that the program has written. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));
const POLL_MS = 50;

/** Why tests that need a terminal cannot run here. */
export const TMUX_PROBLEM: string | undefined =
  spawnSync("tmux", ["-V"]).status === 0 ? undefined : "tmux is not installed: apt-get install tmux";

let terminalCount = 0;

export interface TerminalOptions {
  readonly columns: number;
  readonly rows: number;
  readonly workingDirectory: string;
  readonly variables?: Readonly<Record<string, string>>;
  readonly programArguments?: readonly string[];
  /** The program to run instead of the sources. */
  readonly command?: string;
}

export class TmuxTerminal {
  readonly #socket: string;
  readonly #outputFile: string;

  constructor(options: TerminalOptions) {
    const { columns, rows, workingDirectory, variables = {}, programArguments = [] } = options;
    terminalCount += 1;
    this.#socket = `aspen-tui-${process.pid}-${terminalCount}`;
    this.#outputFile = join(workingDirectory, `terminal-${terminalCount}.out`);
    const sources = `${process.execPath} --conditions=@aspenjs/source ${MAIN}`;
    const command = [options.command ?? sources, ...programArguments].join(" ");
    // The shell shows what the program leaves behind.
    const script = `printf 'before\\n'; ${command}; printf 'exit code %s\\n' $?; exec cat`;
    const size = ["-x", String(columns), "-y", String(rows)];
    const environment = { ...process.env, LC_ALL: "C.UTF-8", ...variables };
    const tmux = ["-L", this.#socket, "-f", "/dev/null"];
    execFileSync("tmux", [...tmux, "new-session", "-d", ...size, "-c", workingDirectory, `sleep 0.2; ${script}`], {
      env: environment,
    });
    this.#tmux("pipe-pane", "-o", `cat >> ${this.#outputFile}`);
  }

  /** Names as tmux has them, such as `Enter`; others are typed. */
  press(...keys: readonly string[]): void {
    this.#tmux("send-keys", ...keys);
  }

  type(text: string): void {
    this.#tmux("send-keys", "-l", text);
  }

  resize(columns: number, rows: number): void {
    this.#tmux("resize-window", "-x", String(columns), "-y", String(rows));
  }

  get lines(): readonly string[] {
    return this.#tmux("capture-pane", "-p").split("\n").slice(0, -1);
  }

  get text(): string {
    return this.lines.join("\n");
  }

  /** Every byte that the program has written. */
  get output(): string {
    return readFileSync(this.#outputFile, "utf8");
  }

  get processId(): number {
    const shell = this.#tmux("display-message", "-p", "#{pane_pid}").trim();
    return Number(execFileSync("pgrep", ["-P", shell]).toString().split("\n")[0]);
  }

  /** Finds text also where it is broken into lines. @returns after how many milliseconds it was there */
  async shows(pattern: RegExp, timeoutMs = 30_000): Promise<number> {
    const startMs = performance.now();
    while (!pattern.test(this.text) && !pattern.test(this.text.replaceAll(/\s+/g, " "))) {
      if (performance.now() - startMs > timeoutMs) throw new Error(`${pattern} is not shown:\n${this.text}`);
      await delay(POLL_MS);
    }
    return performance.now() - startMs;
  }

  /** Waits until this text starts a selected part of the screen, such as a tab. */
  async showsSelected(text: string, timeoutMs = 30_000): Promise<void> {
    const startMs = performance.now();
    const plain = (): string =>
      this.#tmux("capture-pane", "-p", "-e")
        .replaceAll(/\u001b\[(?:\d+;)*7(?:;\d+)*m/g, "<selected>")
        .replaceAll(/\u001b\[[\d;]*m/g, "");
    while (!plain().includes(`<selected>${text}`)) {
      if (performance.now() - startMs > timeoutMs) throw new Error(`${text} is not selected:\n${this.text}`);
      await delay(POLL_MS);
    }
  }

  close(): void {
    spawnSync("tmux", ["-L", this.#socket, "kill-server"]);
  }

  #tmux(...words: readonly string[]): string {
    return execFileSync("tmux", ["-L", this.#socket, ...words]).toString();
  }
}
