import type { CoreClient } from "@aspenjs/client/core";
import type { CheckedStore } from "@aspenjs/operator/internal";

export interface OutputStream {
  readonly isTty: boolean;
  readonly hasColor: boolean;
  /** Width of the terminal, or a default if the stream is not a terminal. */
  readonly columns: number;
  /** Resolves when the stream accepts more. The caller may free the bytes then. */
  write(chunk: string | Uint8Array): Promise<void>;
  /**
   * Writes text that is not essential, such as progress. A failure to write it, as on a full disk, does not end the
   * command.
   */
  show(text: string): void;
  /** If the stream is redirected to a file, makes that file readable only by its owner. */
  makePrivate?(): void;
}

export interface InputStream {
  readonly isTty: boolean;
  chunks(): AsyncIterable<Uint8Array>;
}

export type PromptLine =
  | { readonly kind: "line"; readonly text: string }
  /** The user has pressed Ctrl-C, which discards the typed text. */
  | { readonly kind: "interrupted" }
  /** The user has pressed Ctrl-D, or the input has ended. */
  | { readonly kind: "ended" };

/** An interactive prompt with a history. */
export interface Prompt {
  read(prefix: string): Promise<PromptLine>;
  /** Calls the listener at Ctrl-C while no line is being read. Returns a function that removes the listener. */
  onInterrupt(listener: () => void): () => void;
  close(): void;
}

export interface Terminal {
  readonly input: InputStream;
  /** Standard output, for results. */
  readonly output: OutputStream;
  /** Standard error, for errors, progress and hints. */
  readonly errors: OutputStream;
}

export interface ConnectOptions {
  /**
   * A data directory that a running program has open. If it is set, the client connects to that node instead of using
   * the ticket.
   */
  readonly dataDir?: string;
  readonly ticket: string;
  /** If set, the client connects to this address only. */
  readonly endpoint: string | undefined;
  readonly deadlineMs: number;
}

/**
 * A client whose entry types have a `value` only if the value is stored inline, so that code cannot mistake a large
 * value that was not fetched for an empty one.
 */
export type ClusterClient = Omit<CoreClient, "store" | "scanAll" | "namespace" | "withCodec"> & {
  readonly store: CheckedStore;
};

/** A program to run as a child process, which writes to the standard output and standard error of this process. */
export interface ProgramCall {
  readonly words: readonly [string, ...string[]];
  /** The variables that are added to the program's environment. */
  readonly variables: Readonly<Record<string, string>>;
  /** The program's standard input. If it is a stream, the program starts only when all of it has arrived. */
  readonly input: Uint8Array | AsyncIterable<Uint8Array>;
}

/** Everything that commands use of the process and the network. Tests replace it. */
export interface Host {
  readonly terminal: Terminal;
  /** Environment variables. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  /**
   * The working directory of the process.
   * @throws UsageError when it is read, if the directory has no usable path
   */
  readonly workingDirectory: string;
  connect(options: ConnectOptions): Promise<ClusterClient>;
  /**
   * Sends SIGINT, SIGTERM and SIGHUP to the listener instead of ending the process.
   * @returns a function that removes the listener
   */
  onInterrupt(listener: (signal?: NodeJS.Signals) => void): () => void;
  /** Opens an interactive prompt. It may be called only if standard input is a terminal. */
  openPrompt(): Prompt;
  /**
   * Runs a program, and resolves with its exit code as a shell reports it: 128 plus the number for a signal.
   * @throws UsageError if it cannot be started
   */
  runProgram(call: ProgramCall): Promise<number>;
  /** Returns the time of a monotonic clock, in milliseconds. */
  nowMs(): number;
  /** Resolves after this time, or when the signal is aborted. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>;
  /** Ends the process at once, with exit code 1. */
  exitNow(): void;
}
