import type { CommandResult, KeyValueStateMachine } from "@aspenjs/kv";
import type { ApplyOutcome, FlushOutcome, LogEntry, NodeId, SnapshotMeta, SnapshotSink } from "@aspenjs/ports";
import { decorate, INSTANT_READS } from "../decorate.ts";
import type { ObserverMethods } from "../observation/combined-observer.ts";
import { SimulatedSql } from "./simulated-sql.ts";

export interface ObservedStateMachineInit {
  readonly machine: KeyValueStateMachine;
  readonly nodeId: NodeId;
  readonly observer: ObserverMethods;
  /** Resolves after the simulated duration of some work; never if the process has ended. */
  readonly pace: () => Promise<void>;
}

/** Reports the changes of a state machine to an observer, and gives each operation a simulated duration. */
export function observeStateMachine(init: ObservedStateMachineInit): KeyValueStateMachine {
  const { machine, nodeId, observer, pace } = init;
  /** Adds simulated time before and after a flush. Entries that are applied during the second wait are not flushed. */
  const paced = async (flush: () => Promise<FlushOutcome>): Promise<FlushOutcome> => {
    await pace();
    const outcome = await flush();
    await pace();
    return outcome;
  };
  return decorate(machine, [...INSTANT_READS, "checksum", "openSnapshot", "close"], {
    sql: new SimulatedSql(machine, pace),
    /**
     * Applies one entry at a time, so that observers see the effect of each. No event runs in between. The entries are
     * applied before the process waits, so it may die after applying them and before it reports them to its callers.
     */
    async apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> {
      const results: (CommandResult | undefined)[] = [];
      for (const entry of entries) {
        const outcome = await machine.apply([entry]);
        if (outcome.kind !== "applied") return outcome;
        const [result] = outcome.results;
        results.push(result);
        observer.onApplied(nodeId, entry, result, machine);
      }
      await pace();
      return { kind: "applied", results };
    },
    flush: () => paced(() => machine.flush()),
    sync: () => paced(() => machine.sync?.() ?? machine.flush()),
    async takeSnapshot() {
      await pace();
      return machine.takeSnapshot();
    },
    receiveSnapshot: async (meta: SnapshotMeta) => observeSink(await machine.receiveSnapshot(meta), init),
  });
}

function observeSink(sink: SnapshotSink, { machine, nodeId, observer, pace }: ObservedStateMachineInit): SnapshotSink {
  return decorate(sink, ["meta", "receivedBytes", "close"], {
    async write(bytes: Uint8Array) {
      await pace();
      return sink.write(bytes);
    },
    async install() {
      await pace();
      const outcome = await sink.install();
      if (outcome.kind === "installed") observer.onSnapshotInstalled(nodeId, sink.meta, machine);
      await pace();
      return outcome;
    },
  });
}
