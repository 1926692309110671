/** The host that `aspen` runs on: this process, its terminal and the network. */
import { fchmodSync, fstatSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { PRIVATE_FILE_MODE, systemErrorCode, workingDirectoryProblem } from "@aspenjs/runtime/internal/fs";
import type { CoreClient } from "@aspenjs/client/core";
import { UsageError } from "@aspenjs/operator/internal";
import { withoutLargeContent } from "@aspenjs/store-kit/internal";
import { EXIT_CODES } from "../exit-code.ts";
import { limits } from "../limits.ts";
import { StreamWriter } from "./stream-writer.ts";
import { openSystemPrompt } from "./system-prompt.ts";
import type { ConnectOptions, Host, OutputStream } from "./host.ts";

const COLUMNS_DEFAULT = 80;
const INTERRUPTS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The error codes which mean that the reader of a pipe has closed it, or that the terminal is gone. */
const READER_GONE_ERRORS: ReadonlySet<string> = new Set(["EPIPE", "EIO", "ENXIO", "ECONNRESET"]);

interface SystemHost extends Host {
  /** Waits until all output has been read. After Ctrl-C or SIGTERM it waits at most `interruptedFlushMsMax`. */
  flush(): Promise<void>;
}

/**
 * Creates the host for this process.
 * @param onConnected called each time a command has connected to the cluster
 */
export function createSystemHost(onConnected: () => void = () => {}): SystemHost {
  const interrupts = new Interrupts();
  const output = new StreamWriter(process.stdout);
  const errors = new StreamWriter(process.stderr);
  return {
    flush: async () => {
      const flushed = Promise.all([output.flush(), errors.flush()]);
      await (interrupts.wasInterrupted ? Promise.race([flushed, delay(limits.interruptedFlushMsMax)]) : flushed);
    },
    terminal: {
      input: { isTty: process.stdin.isTTY, chunks: () => process.stdin },
      output: systemOutput(process.stdout, output, (error) => handleOutputError(error, interrupts)),
      // A failure to write to standard error is ignored, so that a lost message cannot fail the command.
      errors: systemOutput(process.stderr, errors, () => {}),
    },
    variables: process.env,
    get workingDirectory() {
      const problem = workingDirectoryProblem();
      if (problem !== undefined) throw new UsageError(problem);
      return process.cwd();
    },
    connect: async (options) => {
      const client = await connect(options);
      onConnected();
      return withoutLargeContent(client);
    },
    onInterrupt: (listener) => interrupts.add(listener),
    openPrompt: openSystemPrompt,
    runProgram: async (call) => {
      const { runSystemProgram } = await import("./system-program.ts");
      return runSystemProgram(call);
    },
    nowMs: () => performance.now(),
    wait,
    exitNow: () => process.exit(EXIT_CODES.failed),
  };
}

/** Passes signals on to the command that handles them. */
class Interrupts {
  readonly #listeners = new Set<(signal?: NodeJS.Signals) => void>();
  #wasInterrupted = false;
  readonly #onSignal = (signal?: NodeJS.Signals): void => {
    this.#wasInterrupted = true;
    for (const listener of [...this.#listeners]) listener(signal);
  };

  get wasInterrupted(): boolean {
    return this.#wasInterrupted;
  }

  add(listener: (signal?: NodeJS.Signals) => void): () => void {
    if (this.#listeners.size === 0) for (const signal of INTERRUPTS) process.on(signal, this.#onSignal);
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) for (const signal of INTERRUPTS) process.off(signal, this.#onSignal);
    };
  }

  /**
   * Treats a closed output like Ctrl-C, unless the command has been interrupted already.
   * @returns false if no command handles interruptions, so that the caller has to end the process
   */
  readerGone(): boolean {
    if (this.#listeners.size === 0) return this.#wasInterrupted;
    if (!this.#wasInterrupted) this.#onSignal();
    return true;
  }
}

function handleOutputError(error: Error, interrupts: Interrupts): void {
  if (READER_GONE_ERRORS.has(systemErrorCode(error))) {
    // A reader that stops early, as in `aspen kv export | head`, is not an error.
    if (!interrupts.readerGone()) process.exit();
    return;
  }
  process.stderr.write(`aspen: internal: cannot write to standard output: ${error.message}\n`);
  process.exit(EXIT_CODES.failed);
}

function systemOutput(stream: NodeJS.WriteStream, writer: StreamWriter, onError: (error: Error) => void): OutputStream {
  return {
    isTty: stream.isTTY,
    hasColor: hasColor(stream),
    get columns() {
      return stream.columns ?? COLUMNS_DEFAULT;
    },
    write: (chunk) => (stream === process.stdout ? writer.write(chunk, onError) : writer.writeOrCount(chunk, onError)),
    makePrivate: () => makeFilePrivate(stream === process.stdout ? 1 : 2),
    show: (text) => {
      void writer.writeOrCount(text, (error) => {
        if (READER_GONE_ERRORS.has(systemErrorCode(error))) onError(error);
      });
    },
  };
}

function makeFilePrivate(descriptor: number): void {
  try {
    if (fstatSync(descriptor).isFile()) fchmodSync(descriptor, PRIVATE_FILE_MODE);
  } catch (error) {
    // The mode cannot be changed if the file belongs to another user or its file system has no modes, which is
    // accepted.
    if (systemErrorCode(error) === "") throw error;
  }
}

/**
 * Decides whether a stream gets colours. NO_COLOR (no-color.org) wins, and FORCE_COLOR enables them for pipes and
 * files.
 */
function hasColor(stream: NodeJS.WriteStream): boolean {
  const { NO_COLOR, FORCE_COLOR, TERM } = process.env;
  if (NO_COLOR !== undefined && NO_COLOR !== "") return false;
  if (FORCE_COLOR !== undefined && FORCE_COLOR !== "" && FORCE_COLOR !== "0") return true;
  return stream.isTTY && TERM !== "dumb";
}

async function wait(durationMs: number, signal: AbortSignal): Promise<void> {
  try {
    await delay(durationMs, undefined, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/**
 * Loads the client on first use, so that `--help` and usage errors are fast. It has no primitives, because every start
 * would load them. The commands that need them call `coordinate`.
 */
async function connect({ ticket, dataDir, endpoint, deadlineMs }: ConnectOptions): Promise<CoreClient> {
  if (dataDir !== undefined) {
    const { connectToDirectory } = await import("@aspenjs/client/internal/system");
    return connectToDirectory(dataDir, { endpoint, deadlineMs });
  }
  const { connect: connectTo } = await import("@aspenjs/client/core");
  return connectTo(ticket, { deadlineMs, ...(endpoint === undefined ? {} : { endpoint }) });
}
