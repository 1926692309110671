import { AspenError, type Logger, type StorageFault } from "@aspenjs/api";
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
  "databasePath" | "limits" | "checkpointAfterBytes" | "setTimer"
> {
  /** The lock on the directory. */
  /** Ends the waits for a shortage to pass. */
  readonly closing?: AbortController;
  readonly lock: Pick<FileLock, "release">;
  readonly live: LiveState;
  readonly snapshots: SnapshotDirectory;
  /** Runs large flushes and checkpoints, which must not wait for other work. */
  readonly writing: Maintenance;
  /** Makes one thread for the snapshots, and one for each checksum, export and installation. */
  readonly newMaintenance: () => Maintenance;
  readonly damage: DamageRecord;
  /** Without them the machine answers no queries in SQL. */
  readonly sqlProcesses?: SqlProcessPool | undefined;
  readonly logger: Logger;
}

export type Phase =
  | { readonly kind: "open"; readonly live: LiveState }
  /** A snapshot is replacing the state file. */
  | { readonly kind: "installing" }
  /** `live` must only be closed. */
  | { readonly kind: "faulted"; readonly fault: StorageFault; readonly live: LiveState | undefined }
  | { readonly kind: "closed" };

export interface Faulted {
  readonly kind: "fault";
  readonly fault: StorageFault;
}

export const CLOSED: StorageFault = { code: "closed", message: "the state machine is closed" };
export const BUG: StorageFault = {
  code: "io_failed",
  message: "the state machine has a bug and may have applied half of a batch",
};

/** What callers see after the last batch. After a batch that failed, the state in memory may be ahead of it. */
export type Committed = Pick<ReplicaState, "lastApplied" | "membership" | "revision" | "logTimeMs"> &
  Pick<ReplicaState["history"], "firstRevision">;

export function committedOf({ lastApplied, membership, revision, logTimeMs, history }: ReplicaState): Committed {
  return { lastApplied, membership, revision, logTimeMs, firstRevision: history.firstRevision };
}

/** The first fault stays. */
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
