import type { CallOptions } from "@aspenjs/kv";
import type { AspenError, Logger } from "@aspenjs/runtime";

/** What `apply` returns: the state after the command, and the result for the caller of `submit`. */
export interface Transition<State, Result> {
  /** A new value, or the one that `apply` was given and has changed in place. */
  readonly state: State;
  /** The result for the caller, which must be a JSON value. */
  readonly result?: Result;
}

/** A state machine. Every node runs the same one. */
export interface Machine<State, Command, Result> {
  /** An integer, 0 by default. Once every node has started with a version, lower ones are refused with `conflict`. */
  readonly version?: number;
  /** The state of a new group. It is ignored once the group has a state. */
  readonly initial: State;
  /**
   * Applies one command. It must depend only on its arguments and change nothing but the state, because it runs on
   * every node, and again after a restart. If it throws, its changes are undone and `submit` rejects.
   */
  readonly apply: (state: State, command: Command) => Transition<NoInfer<State>, Result>;
  /** Turns the state into text or bytes. Without `save` and `load`, the state must be plain JSON. */
  readonly save?: (state: State) => string | Uint8Array;
  /** Returns a new state that equals the saved one. It gets bytes; `saved.toString()` is the text that was saved. */
  readonly load?: (saved: Buffer) => NoInfer<State>;
}

/** Where a node keeps its data, and how it reaches the others. `signal` and `deadlineMs` end the wait for the group. */
export interface ReplicateOptions extends CallOptions {
  /** The node's data directory, which is created if it is missing. Only one process at a time can use it. */
  readonly directory: string;
  /** Where the other nodes reach this one: `7600` or `":7600"` for all interfaces, `"host:7600"`, or a multiaddr. */
  readonly listen?: string | number | readonly string[] | undefined;
  /** The nodes of the group as `HOST:PORT`, with or without this one. Without peers, the node runs alone. */
  readonly peers?: readonly string[] | undefined;
  /**
   * The shared secret: the same on all nodes, and at least 32 characters or bytes long. `openssl rand -hex 32` prints
   * one.
   */
  readonly secret?: string | Uint8Array | undefined;
  /**
   * Called with what `replicate` is waiting for, whenever that changes. Without this and `logger`, a long wait causes a
   * process warning.
   */
  readonly onWaiting?: ((reason: string) => void) | undefined;
  /** Called if the node stops by itself, or cannot save or load the state. By default it emits a process warning. */
  readonly onError?: ((error: AspenError) => void) | undefined;
  /**
   * By default, a node stops if applying a command gives another outcome than the log has recorded. With `true`, it
   * calls `onError` once and continues.
   */
  readonly acceptChangedOutcomes?: boolean | undefined;
  /** Receives the node's log messages. By default nothing is logged. */
  readonly logger?: Logger | undefined;
}

/** The deadline of a command, 30 s by default, and its id. */
export interface SubmitOptions extends CallOptions {
  /** A later command with the same id, from any node, is not applied and gets the outcome of the first one. */
  readonly id?: string | undefined;
}

/** One node of a replicated state machine. Reads return copies, so changing them does not change the state. */
export interface Replicated<State, Command, Result> extends AsyncDisposable {
  /**
   * Applies a command once, and returns its result. Commands of one node are applied in the order of the calls.
   * @throws AspenError whose `details.outcome` is `not_applied` or `unknown`
   */
  submit(command: Command, options?: SubmitOptions): Promise<Result>;
  /** Returns the state, with every command that has completed on any node. Needs a majority of the nodes. */
  read(options?: CallOptions): Promise<State>;
  /** Like `read`, but returns a copy of only the part that `select` returns. `select` must not change the state. */
  read<Part>(select: (state: State) => Part, options?: CallOptions): Promise<Part>;
  /** Returns the state of this node at once. It may lack commands that were submitted to other nodes. */
  readLocal(): State;
  readLocal<Part>(select: (state: State) => Part): Part;
  /** Yields the local state now, and the newest one after each change. Ends with `close` or the signal. */
  changes(options?: Pick<CallOptions, "signal">): AsyncGenerator<State, void>;
  /** Yields the part that `select` returns, whenever it differs from the last one. */
  changes<Part>(select: (state: State) => Part, options?: Pick<CallOptions, "signal">): AsyncGenerator<Part, void>;
  /** Whether this node leads, as far as it knows. For a moment two nodes may both say so: it is not a lock. */
  readonly isLeader: boolean;
  /** Rejects the calls that still wait, writes a snapshot, and releases the port and the directory. */
  close(): Promise<void>;
}
