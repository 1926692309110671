import type { StorageFault } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import type { ReplicaState } from "../replica-state.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import type { DamageRecord } from "./damage-record.ts";
import type { FileLock } from "./file-lock.ts";
import type { FlusherParts } from "./flushing/flusher.ts";
import type { LiveState } from "./flushing/live-state.ts";
import type { Maintenance } from "./maintenance/maintenance.ts";
import type { SqlProcessPool } from "./queries/sql-process-pool.ts";
import type { SnapshotDirectory } from "./snapshots/snapshot-directory.ts";

export interface MachineParts extends Pick<
  FlusherParts,
  "databasePath" | "limits" | "checkpointAfterBytes" | "freeDiskBytes" | "setTimer"
> {
  /** Aborted when the state machine closes, which ends any wait for free file descriptors or threads. */
  readonly closing?: AbortController;
  readonly findLoss?: (() => StorageFault | undefined) | undefined;
  readonly lock: Pick<FileLock, "release">;
  readonly live: LiveState;
  readonly snapshots: SnapshotDirectory;
  /** Runs large flushes and checkpoints, which must not wait for other work. */
  readonly writing: Maintenance;
  /**
   * Creates a worker thread for long tasks. Snapshots share one, and each checksum, export and installation gets its
   * own.
   */
  readonly newMaintenance: () => Maintenance;
  readonly damage: DamageRecord;
  /** The processes that run SQL queries. Without them the state machine offers no SQL. */
  readonly sqlProcesses?: SqlProcessPool | undefined;
  readonly logger: Logger;
}

export type Phase =
  | { readonly kind: "open"; readonly live: LiveState }
  /** A snapshot is replacing the state file. */
  | { readonly kind: "installing" }
  /** A fault has stopped the state machine. `live` is kept only so that it can be closed. */
  | { readonly kind: "faulted"; readonly fault: StorageFault; readonly live: LiveState | undefined }
  | { readonly kind: "closed" };

export interface Faulted {
  readonly kind: "fault";
  readonly fault: StorageFault;
}

const CLOSED: StorageFault = { code: "closed", message: "the state machine is closed" };
export const BUG: StorageFault = {
  code: "io_failed",
  message: "the state machine has a bug and may have applied half of a batch",
};

/**
 * The position that callers see: that after the last successful batch. The state in memory may be ahead of it when a
 * batch has failed halfway.
 */
export type Committed = Pick<ReplicaState, "lastApplied" | "membership" | "revision" | "logTimeMs" | "expiredByMs"> &
  Pick<ReplicaState["history"], "firstRevision">;

export function committedOf(state: ReplicaState): Committed {
  const { lastApplied, membership, revision, logTimeMs, expiredByMs, history } = state;
  return { lastApplied, membership, revision, logTimeMs, firstRevision: history.firstRevision, expiredByMs };
}

/** Returns the phase after a fault. A state machine that has already failed keeps its first fault. */
export function faultedPhase(phase: Phase, fault: StorageFault): Phase {
  if (phase.kind === "open") return { kind: "faulted", fault, live: phase.live };
  return phase.kind === "installing" ? { kind: "faulted", fault, live: undefined } : phase;
}

/** @throws AspenError unless the machine is open */
export function liveIn(phase: Phase): LiveState {
  if (phase.kind === "open") return phase.live;
  if (phase.kind === "installing") throw new AspenError("unavailable", "a snapshot is being installed");
  throw storageFaultError(phase.kind === "faulted" ? phase.fault : CLOSED);
}

/** Returns what a machine that is not open answers to a call. */
export function refusalIn(phase: Phase): Faulted {
  return { kind: "fault", fault: phase.kind === "faulted" ? phase.fault : CLOSED };
}
