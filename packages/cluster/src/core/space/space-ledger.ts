import type { LogIndex, LogStore } from "@aspenjs/ports";
import { costOfFile, costOfWrite, sumOf, type Cost } from "./space-budget.ts";

/**
 * The totals of the ledger at the time of a measurement of the disk. The bytes that were counted later are not in that
 * measurement.
 */
export interface LedgerMark {
  readonly logBytes: number;
  readonly fileBytes: number;
}

/**
 * Counts the bytes that this node has accepted, so that it can judge writes between two measurements of a disk without
 * a system call.
 */
export class SpaceLedger {
  /** The bytes of log commands accepted since the start. `fileBytes` is the same total for blobs and documents. */
  logBytes = 0;
  fileBytes = 0;
  /** The bytes that are reserved for running transfers, and not written yet. */
  promisedBytes = 0;
  /** The bytes that running transfers have written, and that the blob store does not list yet. */
  stagedBytes = 0;
  readonly #log: Pick<LogStore, "state" | "byteLength">;

  constructor(log: Pick<LogStore, "state" | "byteLength">) {
    this.#log = log;
  }

  /** Returns the current totals. Call it before a measurement begins. */
  mark(): LedgerMark {
    return { logBytes: this.logBytes, fileBytes: this.fileBytes };
  }

  /**
   * Like `withoutUnapplied`, for another member. The backlog of a member that waits for a snapshot is not counted,
   * because it gets no entries, and must not hold up writes meanwhile.
   */
  markOfMember(mark: LedgerMark, appliedIndex: LogIndex): LedgerMark {
    return appliedIndex < this.#log.state.purged.index ? mark : this.withoutUnapplied(mark, appliedIndex);
  }

  /**
   * Moves the mark back by the log entries that the measured node had not applied yet, so that they still count as
   * missing from its measurement.
   */
  withoutUnapplied(mark: LedgerMark, appliedIndex: LogIndex): LedgerMark {
    const end = this.#log.state.last.index + 1;
    const unappliedBytes = appliedIndex + 1 < end ? (this.#log.byteLength?.(appliedIndex + 1, end) ?? 0) : 0;
    return { ...mark, logBytes: mark.logBytes - unappliedBytes };
  }

  bytesSince(mark: LedgerMark): number {
    return this.logBytes - mark.logBytes + this.fileBytes - mark.fileBytes;
  }

  debtSince(mark: LedgerMark): Cost {
    const fileBytes = this.fileBytes - mark.fileBytes + this.promisedBytes;
    return sumOf(costOfWrite(this.logBytes - mark.logBytes), costOfFile(fileBytes));
  }
}
