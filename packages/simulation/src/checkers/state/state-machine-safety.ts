import { isDeepStrictEqual } from "node:util";
import type { CommandResult, KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry, LogIndex, NodeId, SnapshotMeta } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { resultText, type AppliedHistory } from "./applied-history.ts";

export interface StateMachineSafetyOptions {
  readonly history: AppliedHistory;
  /**
   * Compare checksums after every this many entries, and after a snapshot is installed. `undefined`: only when the caller
   * asks for it, because a checksum on a real disk may include later entries.
   */
  readonly checksumInterval: number | undefined;
  readonly onMismatch: (message: string) => void;
}

/** Checks that a node's state depends on the log alone: results, revisions and checksums agree at equal indexes. */
export class StateMachineSafety implements ClusterObserver {
  readonly name = "state-machine-safety";
  readonly #options: StateMachineSafetyOptions;
  readonly #checksums = new Map<LogIndex, { readonly nodeId: NodeId; readonly checksum: string }>();
  comparisons = 0;
  installCount = 0;

  constructor(options: StateMachineSafetyOptions) {
    this.#options = options;
  }

  onApplied(nodeId: NodeId, entry: LogEntry, result: CommandResult | undefined, machine: KeyValueStateMachine): void {
    const known = this.#options.history.at(entry.index);
    assert(known !== undefined, "the history observes an entry first");
    if (!isDeepStrictEqual(result, known.outcome)) {
      const [now, before] = [resultText(result), resultText(known.outcome)];
      assert(false, `entry ${entry.index} returned ${now} on node ${nodeId}, and ${before} on another node`);
    }
    assert(
      machine.revision === known.revision,
      `after entry ${entry.index} node ${nodeId} has revision ${machine.revision}, another node had ${known.revision}`,
    );
    const { checksumInterval } = this.#options;
    if (checksumInterval !== undefined && entry.index % checksumInterval === 0) this.compare(nodeId, machine);
  }

  onSnapshotInstalled(nodeId: NodeId, meta: SnapshotMeta, machine: KeyValueStateMachine): void {
    this.installCount += 1;
    const known = this.#options.history.at(meta.lastIncluded.index);
    assert(
      known !== undefined,
      `node ${nodeId} installs a snapshot of entry ${meta.lastIncluded.index}, which no node has applied`,
    );
    assert(machine.revision === known.revision, `the snapshot at ${known.index} has revision ${machine.revision}`);
    if (this.#options.checksumInterval !== undefined) this.compare(nodeId, machine);
  }

  /**
   * Compares the node's checksum with that of other nodes at the same index. The checksum arrives asynchronously, but
   * describes the state at the time of this call.
   */
  compare(nodeId: NodeId, machine: KeyValueStateMachine): void {
    const { index } = machine.appliedState.lastApplied;
    void machine.checksum().then((checksum) => {
      const known = this.#checksums.get(index);
      if (known === undefined) {
        this.#checksums.set(index, { nodeId, checksum });
        return;
      }
      this.comparisons += 1;
      if (known.checksum === checksum) return;
      this.#options.onMismatch(
        `after entry ${index} node ${nodeId} has checksum ${checksum}, node ${known.nodeId} had ${known.checksum}`,
      );
    });
  }
}
