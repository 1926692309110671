import type { AspenClient } from "@aspenjs/client";
import type { CheckedStore } from "@aspenjs/operator/internal";

export interface OutputStream {
  readonly isTty: boolean;
  readonly hasColor: boolean;
  /** Width of the terminal, or a default if the stream is not a terminal. */
  readonly columns: number;
  /** Resolves when the stream accepts more. The caller may free the bytes then. */
  write(chunk: string | Uint8Array): Promise<void>;
  /** Writes text that the command can do without: it continues if a disk is full. */
  show(text: string): void;
  /** If the output goes to a file, only its owner can read it from now on. */
  makePrivate?(): void;
}

export interface InputStream {
  readonly isTty: boolean;
  chunks(): AsyncIterable<Uint8Array>;
}

export type PromptLine =
  | { readonly kind: "line"; readonly text: string }
  /** Ctrl-C: the typed text is discarded. */
  | { readonly kind: "interrupted" }
  /** Ctrl-D. */
  | { readonly kind: "ended" };

/** An interactive prompt with a history. */
export interface Prompt {
  read(prefix: string): Promise<PromptLine>;
  /** Reports Ctrl-C while no line is being read. @returns removes the listener */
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
  /** Connect through the node that runs there, in place of the ticket. */
  readonly dataDir?: string;
  readonly ticket: string;
  /** Connect to this address only. */
  readonly endpoint: string | undefined;
  readonly deadlineMs: number;
}

/** A client whose entries have a `value` only where it is not a large one, so that none is taken for empty. */
export type ClusterClient = Omit<AspenClient, "store" | "scanAll" | "namespace" | "withCodec"> & {
  readonly store: CheckedStore;
};

/** A program to run, which shares the output of this one. */
export interface ProgramCall {
  readonly words: readonly [string, ...string[]];
  /** Added to the environment. */
  readonly variables: Readonly<Record<string, string>>;
  /** Its standard input. The program starts only when all pieces have arrived. */
  readonly input: Uint8Array | AsyncIterable<Uint8Array>;
}

/** Everything that commands use of the process and the network. Tests replace it. */
export interface Host {
  readonly terminal: Terminal;
  /** Environment variables. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** @throws UsageError if it has no usable path */
  readonly workingDirectory: string;
  connect(options: ConnectOptions): Promise<ClusterClient>;
  /**
   * Sends SIGINT, SIGTERM and SIGHUP to the listener instead of ending the process.
   * @returns removes the listener
   */
  onInterrupt(listener: (signal?: NodeJS.Signals) => void): () => void;
  /** Only if the input is a terminal. */
  openPrompt(): Prompt;
  /**
   * Resolves with the exit code when the program has ended, as a shell reports it: 128 and more for a signal.
   * @throws UsageError if it cannot be started
   */
  runProgram(call: ProgramCall): Promise<number>;
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Resolves after this time, or when the signal is aborted. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>;
  /** Ends the process at once, with exit code 1. */
  exitNow(): void;
}
