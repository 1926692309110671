import { AspenError, type SqlReading, type SqlReadResult, type StorageFault } from "@aspenjs/api";
import { stateMachineLimits } from "../limits.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import type { Flusher } from "./flushing/flusher.ts";
import type { Maintenance } from "./maintenance/maintenance.ts";
import { FILE_NOT_VERIFIED, type SqlProcessPool } from "./queries/sql-process-pool.ts";

export interface FileReadersParts {
  readonly databasePath: string;
  readonly flusher: Flusher;
  readonly newMaintenance: () => Maintenance;
  readonly sqlProcesses?: SqlProcessPool | undefined;
  /** Throws unless the file has, or will get, what was applied. */
  readonly assertUsable: () => void;
  readonly onDamage: (fault: StorageFault) => void;
}

/** Checksums and queries in SQL. They read the file on connections of their own, and keep its WAL from being emptied. */
export class FileReaders {
  readonly #parts: FileReadersParts;
  /** The running checksums, each with the flag that stops it. */
  readonly #checksums = new Map<Promise<string>, Int32Array>();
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
    const stop = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    const checksum = this.#checksum(stop).finally(() => this.#checksums.delete(checksum));
    this.#checksums.set(checksum, stop);
    return checksum;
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
      const verified = this.#isVerified ? undefined : (this.#checksums.keys().next().value ?? this.checksum());
      return readAfter(Promise.resolve(verified), "verifying its state after its start");
    }
  }

  /** Resolves when the checksums have let go of the file. They reject with `unavailable`. */
  async cancelChecksums(): Promise<void> {
    for (const stop of this.#checksums.values()) Atomics.store(stop, 0, 1);
    await Promise.allSettled(this.#checksums.keys());
  }

  /** A reader has kept a checkpoint from finishing. Overlapping queries would do so for ever (MQ6). */
  async makeWayForCheckpoint(walBytes: number, stateBytes: number): Promise<void> {
    const { sqlProcesses, flusher } = this.#parts;
    if (walBytes > 2 * stateBytes + stateMachineLimits.pinnedWalBytesMax) void this.cancelChecksums();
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

  async #checksum(stop: Int32Array): Promise<string> {
    const { databasePath, flusher, newMaintenance, assertUsable, onDamage } = this.#parts;
    assertUsable();
    const thread = newMaintenance();
    try {
      const pinned = await flusher.atThisPosition(async () => {
        assertUsable();
        return thread.run({ kind: "pin", databasePath });
      });
      const outcome = pinned.kind === "fault" ? pinned : await thread.run({ kind: "checksum", stop });
      if (outcome.kind === "done") {
        this.#isVerified = true;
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
