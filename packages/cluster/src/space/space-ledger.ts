import type { LogIndex, LogStore } from "@aspenjs/api";
import { costOfFile, costOfWrite, sumOf, type Cost } from "./space-budget.ts";

/** The totals of the ledger that a measurement includes. */
export interface LedgerMark {
  readonly logBytes: number;
  readonly fileBytes: number;
}

/** Counts what this node has accepted, so that writes between two measurements of a disk need no system call. */
export class SpaceLedger {
  /** Totals since the start: commands for the log, and content for other files. */
  logBytes = 0;
  fileBytes = 0;
  /** Promised to transfers that are under way, and not written yet. */
  promisedBytes = 0;
  /** Written by transfers that are under way, and not listed in the blob store yet. */
  stagedBytes = 0;
  readonly #log: Pick<LogStore, "state" | "byteLength">;

  constructor(log: Pick<LogStore, "state" | "byteLength">) {
    this.#log = log;
  }

  /** Call it before a measurement begins. */
  mark(): LedgerMark {
    return { logBytes: this.logBytes, fileBytes: this.fileBytes };
  }

  /** As `withoutUnapplied`. A member that waits for a snapshot gets no entries, and must not hold up writes meanwhile. */
  markOfMember(mark: LedgerMark, appliedIndex: LogIndex): LedgerMark {
    return appliedIndex < this.#log.state.purged.index ? mark : this.withoutUnapplied(mark, appliedIndex);
  }

  /** Takes the entries out of the mark that the measured node had not applied yet. */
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
