/**
 * Traces the path of writes through a node, by wrapping its parts from the outside.
 *
 * A `write` span has no parent, because its log entry may hold the commands of several requests. A span for a batch of
 * entries is the child of the first write among them, or has no parent if this node proposed none. The asynchronous
 * context in which Raft calls a part cannot serve as the parent, because it belongs to whichever earlier write started
 * Raft's loop.
 */
import type { CommandResult } from "@aspenjs/kv";
import type { LogEntry, LogStore, StateMachine } from "@aspenjs/ports";
import type { RaftNode, UnsealedCommand } from "@aspenjs/raft";
import { bindToContext, outsideContext } from "@aspenjs/runtime/internal";
import { InterceptedMachine } from "./intercepted-machine.ts";

export interface TracedStep {
  /**
   * `write`: from the proposal of a command until it is committed and applied. `log.append`: entries are written to the
   * log of this node and synced. `apply`: the state machine applies committed entries.
   */
  readonly name: "write" | "log.append" | "apply";
  readonly attributes: Readonly<Record<string, number>>;
}

/** Traces one step, for example in a span. It must call `work`, and return what that returns. */
export type TraceStep = <Result>(step: TracedStep, work: () => Promise<Result>) => Promise<Result>;

export type Proposer = Pick<RaftNode<CommandResult>, "propose" | "readIndex">;

interface RunningWrite {
  /** Traces a step in the asynchronous context of this write. */
  readonly inWrite: TraceStep;
  /** The id of its log entry, as `term:index`, once that is appended. */
  entryId?: string;
}

/**
 * Wraps the log store, the state machine and the proposer of a node for tracing. Without a tracer, they are returned
 * unchanged.
 */
export class WriteTrace {
  readonly #trace: TraceStep | undefined;
  /** The running writes, by the bytes of their commands. */
  readonly #writes = new Map<Uint8Array, RunningWrite>();
  /** The same by their entries, because a log store may return copies of the bytes that it was given. */
  readonly #appended = new Map<string, RunningWrite>();

  constructor(trace: TraceStep | undefined) {
    this.#trace = trace;
  }

  proposer(raft: Proposer): Proposer {
    const trace = this.#trace;
    if (trace === undefined) return raft;
    return {
      propose: (command) => {
        const step = { name: "write", attributes: { "command.size": command.byteLength } } as const;
        return outsideContext(() => trace(step, () => this.#propose(raft, command, bindToContext(trace))));
      },
      readIndex: (...request) => raft.readIndex(...request),
    };
  }

  logStore(store: LogStore): LogStore {
    const trace = this.#trace;
    if (trace === undefined) return store;
    return withMethod(store, "append", (batch) => {
      for (const entry of batch.entries) this.#noteAppended(entry);
      const append = () => store.append(batch);
      return batch.entries.length === 0 ? append() : this.#traceBatch(trace, "log.append", batch.entries, append);
    });
  }

  stateMachine<Result>(machine: StateMachine<Result>): StateMachine<Result> {
    const trace = this.#trace;
    if (trace === undefined) return machine;
    return new InterceptedMachine(machine, (entries) =>
      this.#traceBatch(trace, "apply", entries, () => machine.apply(entries)),
    );
  }

  async #propose(raft: Proposer, given: Uint8Array | UnsealedCommand, inWrite: TraceStep): Promise<CommandResult> {
    const write: RunningWrite = { inWrite };
    let sealed: Uint8Array | undefined;
    const note = (bytes: Uint8Array): Uint8Array => {
      sealed = bytes;
      this.#writes.set(bytes, write);
      return bytes;
    };
    const command = "seal" in given ? { ...given, seal: () => note(given.seal()) } : note(given);
    try {
      return await outsideContext(() => raft.propose(command));
    } finally {
      if (sealed !== undefined) this.#writes.delete(sealed);
      if (write.entryId !== undefined) this.#appended.delete(write.entryId);
    }
  }

  #noteAppended(entry: LogEntry): void {
    const write = entry.payload.kind === "command" ? this.#writes.get(entry.payload.command) : undefined;
    if (write === undefined || write.entryId !== undefined) return;
    write.entryId = idOf(entry);
    this.#appended.set(write.entryId, write);
  }

  #traceBatch<Result>(
    trace: TraceStep,
    name: TracedStep["name"],
    entries: readonly LogEntry[],
    work: () => Promise<Result>,
  ): Promise<Result> {
    const step = stepOf(name, entries);
    for (const entry of entries) {
      const { payload } = entry;
      if (payload.kind !== "command") continue;
      const write = this.#writes.get(payload.command) ?? this.#appended.get(idOf(entry));
      if (write !== undefined) return write.inWrite(step, work);
    }
    return outsideContext(() => trace(step, work));
  }
}

function idOf({ term, index }: LogEntry): string {
  return `${term}:${index}`;
}

function stepOf(name: TracedStep["name"], entries: readonly LogEntry[]): TracedStep {
  const last = entries.at(-1)?.index ?? 0;
  return { name, attributes: { "log.entries": entries.length, "log.last_index": last } };
}

/** Returns a proxy of the target in which one method is replaced. */
export function withMethod<Target extends object, Name extends keyof Target>(
  target: Target,
  name: Name,
  method: Target[Name],
): Target {
  return new Proxy(target, {
    get: (_target, key): unknown => {
      if (key === name) return method;
      const value: unknown = Reflect.get(target, key, target);
      // Other methods are called on the target itself, because they use private fields, which a proxy does not have.
      return typeof value === "function"
        ? (...words: unknown[]): unknown => Reflect.apply(value, target, words)
        : value;
    },
  });
}
