import type { ChildProcess } from "node:child_process";
import { unreachable } from "@aspenjs/runtime/internal";
import { ModelLog } from "../model-log.ts";
import { parseMessage, unpackEntries, type WriterMessage } from "./crash-protocol.ts";

/** A writer counts as hanging if it has not reported the expected progress after this time. */
const START_MS_MAX = 60_000;

/** A process that runs `runCrashWriter`, and what it has reported so far. */
export class WriterProcess {
  readonly #child: ChildProcess;
  readonly #closed: Promise<void>;
  #rest = "";
  #errors = "";
  #hasEnded = false;
  /** Called after each report, and when the process has ended. */
  #wake: () => void = () => {};
  /** What the store held when the writer opened it; `undefined` until then. */
  found: ModelLog | undefined;
  acknowledgedCount = 0;
  failure: string | undefined;

  constructor(child: ChildProcess) {
    this.#child = child;
    this.#closed = new Promise((resolve) => {
      child.once("close", (exitCode) => {
        if (exitCode !== null) this.failure ??= `the writer ended by itself with ${exitCode}: ${this.#errors}`;
        this.#hasEnded = true;
        this.#wake();
        resolve();
      });
    });
    if (child.stdout === null) this.failure = 'startWriter must start the process with stdio "pipe", as spawn does';
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => this.#receive(chunk));
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
      this.#errors += chunk;
    });
  }

  /** Resolves when the store is open and `count` operations are acknowledged, or when the process has ended. */
  async waitUntilAcknowledged(count: number): Promise<void> {
    const timer = setTimeout(() => {
      this.failure ??= `the writer has not opened its store and written ${count} times after ${START_MS_MAX} ms`;
      this.#wake();
    }, START_MS_MAX);
    const isReached = (): boolean => this.found !== undefined && this.acknowledgedCount >= count;
    while (!isReached() && !this.#hasEnded && this.failure === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    clearTimeout(timer);
  }

  /** Resolves when the process has ended and all its reports are read. */
  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
  }

  #receive(chunk: string): void {
    const lines = (this.#rest + chunk).split("\n");
    this.#rest = lines.pop() ?? "";
    // A writer that adds a newline of its own to `formatMessage` produces empty lines.
    for (const line of lines) if (line !== "") this.#take(parseMessage(line));
    this.#wake();
  }

  #take(message: WriterMessage): void {
    switch (message.kind) {
      case "opened":
        this.found = ModelLog.of(message.state, unpackEntries(message.entries));
        return;
      case "acknowledged":
        this.acknowledgedCount = message.count;
        return;
      case "failed":
        this.failure ??= message.reason;
        return;
      default:
        unreachable(message);
    }
  }
}
