import type { CommandResult, KeyValueStateMachine } from "@aspenjs/kv";
import type {
  HardState,
  LogEntry,
  LogId,
  LogIndex,
  LogWriteBatch,
  NodeId,
  NodeRole,
  SnapshotMeta,
  StoredMembership,
  Term,
} from "@aspenjs/ports";
import type { Message } from "@aspenjs/raft";
import type { LeaseLoss, LockHolding, LogDelivery, RecordedCall, WatchDelivery, WatchStart } from "./client-events.ts";

/** Receives the events of a simulated cluster, each within the simulated event in which it happens. */
export interface ClusterObserver {
  /** The name under which a violation is reported if one of the methods throws. */
  readonly name: string;
  onStarted?(nodeId: NodeId, start: NodeStart): void;
  onRole?(nodeId: NodeId, role: NodeRole, term: Term): void;
  /**
   * The batch was passed to the log store and is not durable yet. `previous` is the entry before those of the batch.
   */
  onLogWrite?(nodeId: NodeId, batch: LogWriteBatch, previous: LogId): void;
  /** This batch and all earlier ones are durable. */
  onLogDurable?(nodeId: NodeId, batch: LogWriteBatch): void;
  /** A snapshot up to `to` has replaced the log. */
  onLogReset?(nodeId: NodeId, to: LogId): void;
  onMembership?(nodeId: NodeId, stored: StoredMembership): void;
  /** Called in log order; `machine` has applied this entry and no later one. */
  onApplied?(nodeId: NodeId, entry: LogEntry, result: CommandResult | undefined, machine: KeyValueStateMachine): void;
  /** The node sends a consensus message, which the network may lose. */
  onMessage?(nodeId: NodeId, to: NodeId, message: Message): void;
  onSnapshotInstalled?(nodeId: NodeId, meta: SnapshotMeta, machine: KeyValueStateMachine): void;
  /** The machine is lost for good. */
  onLost?(nodeId: NodeId): void;
  /** A call has ended, or will never be answered. */
  onCall?(call: RecordedCall): void;
  onLockHolding?(holding: LockHolding): void;
  onLeaseLost?(loss: LeaseLoss): void;
  onWatchStarted?(start: WatchStart): void;
  onWatchDelivery?(delivery: WatchDelivery): void;
  /** The watcher was too slow, and continues with new revisions. */
  onWatchLagged?(): void;
  onLogDelivery?(delivery: LogDelivery): void;
  /** No node had the next entry for a subscriber of the log any more. The subscriber continues with new entries. */
  onLogLagged?(): void;
}

/** What a node found on its disks when it started. */
export interface NodeStart {
  readonly hardState: HardState;
  readonly last: LogId;
  readonly purged: LogId;
  readonly committed: LogIndex;
  readonly applied: LogId;
  readonly entries: readonly LogEntry[];
}
