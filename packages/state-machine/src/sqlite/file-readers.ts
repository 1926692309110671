import { dirname, join } from "node:path";
import type { SqlReading, SqlReadResult } from "@aspenjs/kv";
import type { SnapshotReader, StorageFault } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import { stateMachineLimits } from "../limits.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import type { Flusher } from "./flushing/flusher.ts";
import type { LiveState } from "./flushing/live-state.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceResults } from "./maintenance/maintenance.ts";
import { FILE_NOT_VERIFIED, type SqlProcessPool } from "./queries/sql-process-pool.ts";
import { ExportReader } from "./snapshots/export-reader.ts";
import { SNAPSHOTS_FOLDER } from "./state-directory.ts";

type PinnedKind = "checksum" | "export";
/** Starts a read transaction on a worker thread, which "pins" one version of the file, and then reads that version. */
type PinnedRead<Kind extends PinnedKind> = (thread: Maintenance, stop: Int32Array) => Promise<MaintenanceOutcome<Kind>>;

export interface FileReadersParts {
  readonly databasePath: string;
  readonly flusher: Flusher;
  readonly newMaintenance: () => Maintenance;
  readonly sqlProcesses?: SqlProcessPool | undefined;
  /** Returns the current state. It throws if the state machine is closed, or so damaged that it cannot flush. */
  readonly assertUsable: () => LiveState;
  readonly onDamage: (fault: StorageFault) => void;
}

/**
 * Runs the long reads of the state file: checksums, exports for backups, and SQL queries. They have connections of
 * their own, which keep a checkpoint from emptying the WAL while they are open.
 */
export class FileReaders {
  readonly #parts: FileReadersParts;
  /** The running checksums and exports. */
  readonly #pinned = new Map<Promise<unknown>, { readonly kind: PinnedKind; readonly stop: Int32Array }>();
  /** Exports run one at a time, so that each sees how much disk space the others have left. */
  readonly #exports = new SerialQueue();
  /**
   * Whether this process has written or verified the whole file. Until then, a query waits unless it can verify all
   * that it reads by itself.
   */
  #isVerified: boolean;
  /** How many checkpoints readers have blocked since the last time that new queries were made to wait. */
  #heldUpCount = 0;

  constructor(parts: FileReadersParts, isVerified: boolean) {
    this.#parts = parts;
    this.#isVerified = isVerified;
  }

  /** Computes the checksum of the state as it is at the moment of the call, and verifies all of the state. */
  checksum(): Promise<string> {
    const { databasePath, flusher, assertUsable } = this.#parts;
    return this.#start("checksum", async (thread, stop) => {
      const pinned = await flusher.atThisPosition(async () => {
        assertUsable();
        return thread.run({ kind: "pin", databasePath });
      });
      return pinned.kind === "fault" ? pinned : thread.run<"checksum">({ kind: "checksum", stop });
    });
  }

  /** Copies the entries and leases of the state, as it is now or later, and verifies them. */
  export(): Promise<SnapshotReader> {
    const { databasePath, flusher, assertUsable } = this.#parts;
    return this.#exports.run(async () => {
      // Wait for running flushes first. Each backup freezes a memtable, and during a slow flush these would pile up in
      // memory.
      if (assertUsable().frozenCount > 1) await flusher.settled();
      try {
        return await ExportReader.open(join(dirname(databasePath), SNAPSHOTS_FOLDER), (path) =>
          this.#start("export", (thread, stop) => this.#exportTo(path, thread, stop)),
        );
      } finally {
        // Run a checkpoint now. The export has blocked the one after its flush, and an idle node would keep the long
        // WAL.
        void flusher.afterCheckpoint(async () => {});
      }
    });
  }

  /**
   * Exports the file merged with the frozen memtables, which is the state at one log position (MQ10). It does not wait
   * for the flush of those memtables, which may take longer than the export.
   */
  async #exportTo(path: string, thread: Maintenance, stop: Int32Array): Promise<MaintenanceOutcome<"export">> {
    const { databasePath, flusher, assertUsable } = this.#parts;
    const pinning = thread.run({ kind: "pin", databasePath });
    // Freeze the active memtable, and hold back later flushes until the export's read transaction has begun.
    void flusher.atThisPosition(() => Promise.allSettled([pinning]));
    const unflushed = assertUsable().lendUnflushed();
    const pinned = await pinning;
    return pinned.kind === "fault" ? pinned : thread.run<"export">({ kind: "export", path, stop, unflushed });
  }

  async query(processes: SqlProcessPool, reading: SqlReading): Promise<SqlReadResult> {
    const endMs = performance.now() + reading.deadlineMs;
    const readAfter = async (work: Promise<unknown>, activity: string): Promise<SqlReadResult> => {
      const late = Promise.withResolvers<never>();
      const timer = setTimeout(() => late.reject(lateError(activity, reading)), endMs - performance.now());
      // At the deadline only the query fails. The flush or verification continues, and the next query benefits from it.
      await Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
      const deadlineMs = endMs - performance.now();
      if (deadlineMs <= 0) throw lateError(activity, reading);
      this.#parts.assertUsable();
      return processes.read({ ...reading, deadlineMs, isFileVerified: this.#isVerified }).catch((error: unknown) => {
        if (error instanceof AspenError && error.code === "corrupt") {
          this.#parts.onDamage({ code: "corrupt", message: error.message });
        }
        throw error;
      });
    };
    try {
      return await readAfter(this.#parts.flusher.flush(), "storing recent changes for queries");
    } catch (error) {
      if (error !== FILE_NOT_VERIFIED) throw error;
      const running = [...this.#pinned].find(([, { kind }]) => kind === "checksum")?.[0];
      const verified = this.#isVerified ? undefined : (running ?? this.checksum());
      return readAfter(Promise.resolve(verified), "verifying its state after its start");
    }
  }

  /**
   * Cancels the running checksums and exports, which reject with `unavailable`. Resolves when they have closed the
   * file.
   */
  async cancelPinned(): Promise<void> {
    for (const { stop } of this.#pinned.values()) Atomics.store(stop, 0, 1);
    await Promise.allSettled(this.#pinned.keys());
  }

  /**
   * Call it when a reader has blocked a checkpoint. After repeated blocks it pauses new queries for one checkpoint,
   * because overlapping queries would otherwise let the WAL grow without a bound (MQ6).
   */
  async makeWayForCheckpoint(walBytes: number, stateBytes: number): Promise<void> {
    const { sqlProcesses, flusher } = this.#parts;
    if (walBytes > 2 * stateBytes + stateMachineLimits.pinnedWalBytesMax) void this.cancelPinned();
    this.#heldUpCount += 1;
    if (this.#heldUpCount !== stateMachineLimits.checkpointsHeldUpMax) return;
    await sqlProcesses?.hold();
    await flusher.afterCheckpoint(async () => sqlProcesses?.resume());
    this.#heldUpCount = 0;
  }

  /** Notes that a snapshot has replaced the file. The snapshot was verified, so the file counts as verified too. */
  noteReplaced(): void {
    this.#isVerified = true;
  }

  #start<Kind extends PinnedKind>(kind: Kind, read: PinnedRead<Kind>): Promise<MaintenanceResults[Kind]> {
    const stop = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    const result = this.#readPinned(kind, read, stop).finally(() => this.#pinned.delete(result));
    this.#pinned.set(result, { kind, stop });
    return result;
  }

  async #readPinned<Kind extends PinnedKind>(
    kind: Kind,
    read: PinnedRead<Kind>,
    stop: Int32Array,
  ): Promise<MaintenanceResults[Kind]> {
    const { newMaintenance, assertUsable, onDamage } = this.#parts;
    assertUsable();
    const thread = newMaintenance();
    try {
      const outcome = await read(thread, stop);
      if (outcome.kind === "done") {
        if (kind === "checksum") this.#isVerified = true;
        return outcome.result;
      }
      if (outcome.fault.code === "closed") throw new AspenError("unavailable", outcome.fault.message);
      if (outcome.fault.code === "corrupt") onDamage(outcome.fault);
      throw storageFaultError(outcome.fault);
    } finally {
      await thread.close();
    }
  }
}

function lateError(activity: string, { deadlineMs }: SqlReading): AspenError {
  const message = `the node is still ${activity} after ${Math.round(deadlineMs)} ms; ask again in some seconds`;
  return new AspenError("timeout", message, { details: { deadlineMs, outcome: "not_applied" } });
}
