/**
 * Long tasks on state files: flushes, checkpoints, snapshots, checksums. Each opens a connection of its own and closes it.
 * A worker thread runs them, so that the event loop stays free.
 *
 * No task opens `state.sqlite` through the file system: closing such a handle would drop the locks of SQLite on it.
 */
import type { SnapshotMeta, StorageFault } from "@aspenjs/ports";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import type { Database } from "better-sqlite3";
import { openBeside } from "../database/open-database.ts";
import { originOf, withoutCause, type ErrorOrigin } from "../sqlite-fault.ts";
import { storageFaultOf } from "../state-fault.ts";
import { insertPacked, type PackedEntries } from "./entry-batch.ts";
import { exportState, type StateExport, type Unflushed } from "./export-state.ts";
import { copyState, digestFile, stageState, verifyContent, type SnapshotVerdict } from "./snapshot-tasks.ts";
import { verifyState } from "./verify-state.ts";
import { WritingWork, type WritingResults, type WritingTask } from "./writing-work.ts";

export type MaintenanceTask =
  | WritingTask
  /** Writes a snapshot: a compact copy of the state at one log position, which the task also verifies and syncs. */
  | { readonly kind: "copy"; readonly databasePath: string; readonly targetPath: string; readonly historyBytes: number }
  /** Checks the rows of a received snapshot. */
  | { readonly kind: "verify"; readonly path: string; readonly meta: SnapshotMeta }
  /** Checks the digest of a received snapshot, and makes the next state file of it. */
  | { readonly kind: "stage"; readonly path: string; readonly meta: SnapshotMeta; readonly databasePath: string }
  | { readonly kind: "digest"; readonly path: string }
  /** Adds entries to a state file that is being built. */
  | { readonly kind: "insert"; readonly path: string; readonly entries: PackedEntries }
  /** Begins the read transaction of the next checksum or export, so that later flushes do not change what it reads. */
  | { readonly kind: "pin"; readonly databasePath: string }
  /**
   * Verifies the state that `pin` has fixed, and computes its checksum. Another thread cancels it by setting `stop[0]`.
   */
  | { readonly kind: "checksum"; readonly stop: Int32Array }
  /** Writes the state that `pin` has fixed to a temporary file, for a backup. */
  | { readonly kind: "export"; readonly path: string; readonly stop: Int32Array; readonly unflushed?: Unflushed };

export interface MaintenanceResults extends WritingResults {
  readonly copy: SnapshotMeta;
  readonly verify: SnapshotVerdict;
  readonly stage: SnapshotVerdict;
  readonly digest: Uint8Array;
  readonly insert: undefined;
  readonly pin: undefined;
  readonly checksum: string;
  readonly export: StateExport;
}

export type MaintenanceOutcome<Kind extends MaintenanceTask["kind"]> =
  | { readonly kind: "done"; readonly result: MaintenanceResults[Kind] }
  | { readonly kind: "fault"; readonly fault: StorageFault; readonly origin?: ErrorOrigin | undefined };

export type AnyMaintenanceOutcome = MaintenanceOutcome<MaintenanceTask["kind"]>;

/** Runs one task at a time. */
export interface Maintenance {
  run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>>;
  close(): Promise<void>;
}

/** Performs the tasks of one thread. */
export class MaintenanceWork {
  readonly #writing = new WritingWork();
  #pinned: Database | undefined;

  async perform(task: MaintenanceTask): Promise<AnyMaintenanceOutcome> {
    try {
      return { kind: "done", result: await this.#run(task) };
    } catch (error) {
      return { kind: "fault", fault: withoutCause(storageFaultOf(error)), origin: originOf(error) };
    }
  }

  close(): void {
    this.#writing.close();
    this.#pinned?.close();
  }

  async #run(task: MaintenanceTask): Promise<MaintenanceResults[MaintenanceTask["kind"]]> {
    switch (task.kind) {
      case "write":
      case "checkpoint":
        return this.#writing.run(task);
      case "copy":
        return copyState(task.databasePath, task.targetPath, task.historyBytes);
      case "verify":
        return verifyContent(task.path, task.meta);
      case "stage":
        return stageState(task.path, task.meta, task.databasePath);
      case "digest":
        return digestFile(task.path);
      case "insert":
        return insertPacked(task.path, task.entries);
      case "pin":
        this.#pinned = openBeside(task.databasePath);
        return void this.#pinned.exec("BEGIN; SELECT log_index FROM applied");
      case "checksum":
        assert(this.#pinned !== undefined, "a checksum follows a pin");
        return (await verifyState(this.#pinned, task.stop).finally(() => this.#pinned?.close())).checksum;
      case "export":
        assert(this.#pinned !== undefined, "an export follows a pin");
        return exportState(this.#pinned, task.path, task.stop, task.unflushed).finally(() => this.#pinned?.close());
      default:
        return unreachable(task);
    }
  }
}
