/** Traces the path of writes through a node, from the outside of its parts. Without a tracer, the parts are used as they are. */
import type { CommandResult, LogEntry, LogStore, StateMachine } from "@aspenjs/api";
import type { RaftNode } from "@aspenjs/raft";
import { InterceptedMachine } from "./intercepted-machine.ts";

export interface TracedStep {
  /**
   * `write`: from the proposal of a command until it is committed and applied. `log.append`: entries are written to the log
   * of this node and synced. `apply`: the state machine applies committed entries.
   */
  readonly name: "write" | "log.append" | "apply";
  readonly attributes: Readonly<Record<string, number>>;
}

/** Calls `work`, and returns what it returns. */
export type TraceStep = <Result>(step: TracedStep, work: () => Promise<Result>) => Promise<Result>;

export type Proposer = Pick<RaftNode<CommandResult>, "propose" | "readIndex">;

export function tracedProposer(raft: Proposer, trace: TraceStep | undefined): Proposer {
  if (trace === undefined) return raft;
  return {
    propose: (command) => {
      return trace({ name: "write", attributes: { "command.size": command.byteLength } }, () => raft.propose(command));
    },
    readIndex: (...request) => raft.readIndex(...request),
  };
}

export function tracedLogStore(store: LogStore, trace: TraceStep | undefined): LogStore {
  if (trace === undefined) return store;
  return withMethod(store, "append", (batch) => {
    const append = () => store.append(batch);
    return batch.entries.length === 0 ? append() : trace(stepOf("log.append", batch.entries), append);
  });
}

export function tracedStateMachine<Result>(
  machine: StateMachine<Result>,
  trace: TraceStep | undefined,
): StateMachine<Result> {
  if (trace === undefined) return machine;
  return new InterceptedMachine(machine, (entries) => trace(stepOf("apply", entries), () => machine.apply(entries)));
}

function stepOf(name: TracedStep["name"], entries: readonly LogEntry[]): TracedStep {
  const last = entries.at(-1)?.index ?? 0;
  return { name, attributes: { "log.entries": entries.length, "log.last_index": last } };
}

/** The target with another method of this name. */
export function withMethod<Target extends object, Name extends keyof Target>(
  target: Target,
  name: Name,
  method: Target[Name],
): Target {
  return new Proxy(target, {
    get: (_target, key): unknown => {
      if (key === name) return method;
      const value: unknown = Reflect.get(target, key, target);
      // Methods use private fields, which a proxy does not have.
      return typeof value === "function"
        ? (...words: unknown[]): unknown => Reflect.apply(value, target, words)
        : value;
    },
  });
}
