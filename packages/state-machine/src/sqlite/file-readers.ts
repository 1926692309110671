import { dirname, join } from "node:path";
import { AspenError, type SnapshotReader, type SqlReading, type SqlReadResult, type StorageFault } from "@aspenjs/api";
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
/** Pins the file on the thread, and reads it. */
type PinnedRead<Kind extends PinnedKind> = (thread: Maintenance, stop: Int32Array) => Promise<MaintenanceOutcome<Kind>>;

export interface FileReadersParts {
  readonly databasePath: string;
  readonly flusher: Flusher;
  readonly newMaintenance: () => Maintenance;
  readonly sqlProcesses?: SqlProcessPool | undefined;
  /** Throws unless the file has, or will get, what was applied. */
  readonly assertUsable: () => LiveState;
  readonly onDamage: (fault: StorageFault) => void;
}

/**
 * Checksums, exports and queries in SQL. They read the file on connections of their own, and keep its WAL from being
 * emptied.
 */
export class FileReaders {
  readonly #parts: FileReadersParts;
  /** The running checksums and exports. */
  readonly #pinned = new Map<Promise<unknown>, { readonly kind: PinnedKind; readonly stop: Int32Array }>();
  /** One at a time, so that each sees how much disk space the others have left. */
  readonly #exports = new SerialQueue();
  /** A query that cannot verify all that it reads waits until this process has written or verified the whole file. */
  #isVerified: boolean;
  /** Checkpoints that readers have kept from finishing, since queries last had to wait for one. */
  #heldUpCount = 0;

  constructor(parts: FileReadersParts, isVerified: boolean) {
    this.#parts = parts;
    this.#isVerified = isVerified;
  }

  /** Describes the state at the moment of the call, and verifies all of it. */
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
      // Each backup freezes a memtable. During a slow flush they would add up without a limit.
      if (assertUsable().frozenCount > 1) await flusher.settled();
      try {
        return await ExportReader.open(join(dirname(databasePath), SNAPSHOTS_FOLDER), (path) =>
          this.#start("export", (thread, stop) => this.#exportTo(path, thread, stop)),
        );
      } finally {
        // The export has held up the checkpoint of its own flush, and an idle node would keep that WAL.
        void flusher.afterCheckpoint(async () => {});
      }
    });
  }

  /** Reads the memtables instead of waiting for their flush, which may take longer than the export (MQ10). */
  async #exportTo(path: string, thread: Maintenance, stop: Int32Array): Promise<MaintenanceOutcome<"export">> {
    const { databasePath, flusher, assertUsable } = this.#parts;
    const pinning = thread.run({ kind: "pin", databasePath });
    // Freezes the active memtable, and keeps later ones out of the file until it is pinned.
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
      // After the deadline the work continues, for the next query.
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

  /** Resolves when the checksums and exports have let go of the file. They reject with `unavailable`. */
  async cancelPinned(): Promise<void> {
    for (const { stop } of this.#pinned.values()) Atomics.store(stop, 0, 1);
    await Promise.allSettled(this.#pinned.keys());
  }

  /** A reader has kept a checkpoint from finishing. Overlapping queries would do so for ever (MQ6). */
  async makeWayForCheckpoint(walBytes: number, stateBytes: number): Promise<void> {
    const { sqlProcesses, flusher } = this.#parts;
    if (walBytes > 2 * stateBytes + stateMachineLimits.pinnedWalBytesMax) void this.cancelPinned();
    this.#heldUpCount += 1;
    if (this.#heldUpCount !== stateMachineLimits.checkpointsHeldUpMax) return;
    await sqlProcesses?.hold();
    await flusher.afterCheckpoint(async () => sqlProcesses?.resume());
    this.#heldUpCount = 0;
  }

  /** A verified snapshot has replaced the file. */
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
