import type { LogEntry, StoredMembership } from "../log/log-entry.ts";
import type { LogId } from "../log/log-id.ts";
import type { StorageFault } from "../storage-fault.ts";
import type { SnapshotMeta, SnapshotSink, SnapshotSource } from "./snapshot.ts";

/** How far a state machine has applied the log. */
export interface AppliedState {
  readonly lastApplied: LogId;
  /** The last membership entry up to `lastApplied`. At first `LOG_ID_ZERO` with the empty membership. */
  readonly membership: StoredMembership;
}

/** The results of a batch of log entries, or why the state machine could not apply it. */
export type ApplyOutcome<Result> =
  /** One result for each entry; `undefined` for entries that are not commands. */
  | { readonly kind: "applied"; readonly results: readonly (Result | undefined)[] }
  /**
   * An entry needs a part of the state that is damaged. Nothing of the batch was applied, and no later one will be, until
   * a snapshot replaces the state. Everything else can still be read.
   */
  | {
      readonly kind: "damaged";
      readonly fault: StorageFault;
      /**
       * Lets a cluster with only one member, which can get no snapshot, refuse the write at `index` instead. `prepare`
       * durably records the damage as final. The machine then accepts the batch again, with a blank entry in place of
       * the write.
       */
      readonly refusable?: { readonly index: number; prepare(): Promise<void> };
    }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** Up to which entry the state is durable. The log must keep all later entries. */
export type FlushOutcome =
  | {
      readonly kind: "flushed";
      readonly durable: LogId;
      /**
       * The machine has put off a full flush, because it would be expensive now. It flushes by itself before the log
       * grows too long.
       */
      readonly isFlushPostponed?: true;
    }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** The metadata of a new snapshot, or the fault that prevented taking it. */
export type TakeSnapshotOutcome =
  | { readonly kind: "taken"; readonly meta: SnapshotMeta }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * Applies the committed log. The state is a function of the log alone: it must not depend on a clock, random numbers or
 * the iteration order of a hash map. `apply` is called in log order, one call at a time, and is atomic: the effects of
 * all its entries and `lastApplied` change together.
 */
export interface StateMachine<Result> {
  readonly appliedState: AppliedState;
  /**
   * The first damage that was found in the state. Calls that do not need the damaged part still succeed. With `isFinal`, a
   * write of the log was refused, so no other replica may apply this log.
   */
  readonly damage?: (StorageFault & { readonly isFinal?: true }) | undefined;
  /**
   * The fault with which the machine has stopped by itself, possibly between two calls. Every later call returns it.
   */
  readonly fault?: StorageFault | undefined;
  apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<Result>>;
  /**
   * Makes the applied state durable. Until then it may be in memory or in an unsynced file, and a restart applies the
   * log again. Everything up to `durable` survives a power cut, so the log up to there may be purged.
   */
  flush(): Promise<FlushOutcome>;
  /**
   * Makes durable what the machine has stored so far, which may be less than it has applied. That takes one sync, where
   * `flush` may have much to write. Optional.
   */
  sync?(): Promise<FlushOutcome>;
  /** Writes a durable snapshot of the current state, concurrently with `apply`. Replaces the latest one. */
  takeSnapshot(): Promise<TakeSnapshotOutcome>;
  /**
   * The metadata of the latest snapshot. An installed snapshot becomes the latest before it replaces the state, so that
   * a restart in between still finds the snapshot that the state came from.
   */
  readonly latestSnapshot: SnapshotMeta | undefined;
  /** The latest snapshot's bytes; `undefined` when there is none. */
  openSnapshot(): Promise<SnapshotSource | undefined>;
  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink>;
  close(): Promise<void>;
}
