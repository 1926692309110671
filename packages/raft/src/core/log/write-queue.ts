import type { HardState, LogId, LogIndex, LogWriteBatch } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Effect, LogOperation } from "../effect.ts";
import type { RaftLog } from "./raft-log.ts";

type Persist = Extract<Effect, { readonly kind: "persist" }>;

interface Outstanding {
  readonly sequence: number;
  /** The id of the log's last entry once this write is durable. */
  readonly last: LogId;
}

/**
 * Collects the changes of a step into one write for the log store, in order with purges and resets. Each gets a sequence
 * number, by which effects name the write that they wait for.
 */
export class WriteQueue {
  readonly #log: RaftLog;
  #sequence = 0;
  #durableSequence = 0;
  #hardStateSequence = 0;
  #hardState: HardState | undefined;
  #truncateFrom: LogIndex | undefined;
  #committed: LogIndex | undefined;
  #hasEntries = false;
  #purged: LogId | undefined;
  readonly #outstanding: Outstanding[] = [];
  #effects: Persist[] = [];

  constructor(log: RaftLog) {
    this.#log = log;
  }

  /** The sequence numbers of the last write that was handed out, and of the last one that is durable. */
  get progress(): { readonly sequence: number; readonly durableSequence: number } {
    return { sequence: this.#sequence, durableSequence: this.#durableSequence };
  }

  get hasOutstanding(): boolean {
    return this.#outstanding.length > 0;
  }

  /** Returns the sequence number of the write that makes all changes so far durable, or 0 if they already are. */
  sequenceToAwait(): number {
    if (this.isDirty) return this.#sequence + 1;
    return this.#sequence > this.#durableSequence ? this.#sequence : 0;
  }

  /**
   * Returns the sequence number of the write that makes the current term and vote durable, or 0 if they already are.
   */
  hardStateSequenceToAwait(): number {
    if (this.#hardState !== undefined) return this.#sequence + 1;
    return this.#hardStateSequence > this.#durableSequence ? this.#hardStateSequence : 0;
  }

  setHardState(hardState: HardState): void {
    this.#hardState = hardState;
  }

  noteTruncated(from: LogIndex): void {
    this.#truncateFrom = Math.min(from, this.#truncateFrom ?? from);
  }

  noteAppended(): void {
    this.#hasEntries = true;
  }

  /** The commit index goes along with the next write, and causes none of its own. */
  noteCommitted(committed: LogIndex): void {
    this.#committed = committed;
  }

  /** Purges the log. The store gets the purge after this step's write, so that the step's entries reach it first. */
  purge(through: LogIndex): void {
    this.#purged = this.#log.purge(through);
  }

  /**
   * Empties the log for a snapshot. The unwritten entries of this step are dropped too, but a new term or vote is still
   * written.
   */
  reset(to: LogId): void {
    this.#log.reset(to);
    this.#truncateFrom = undefined;
    this.#hasEntries = false;
    this.#committed = undefined;
    this.#purged = undefined;
    this.#gather();
    this.#push({ kind: "reset", to });
  }

  /** @returns the last log id that became durable with this write and is still in the log, if any */
  complete(sequence: number): LogId | undefined {
    assert(sequence > this.#durableSequence && sequence <= this.#sequence, "writes complete once, in order (RS2)");
    this.#durableSequence = sequence;
    let durable: LogId | undefined;
    while ((this.#outstanding[0]?.sequence ?? Number.POSITIVE_INFINITY) <= sequence) {
      const last = this.#outstanding.shift()?.last;
      // An entry that was overwritten since is not durable: another entry has its index (R10).
      if (last !== undefined && this.#log.has(last)) durable = last;
    }
    return durable;
  }

  take(): readonly Persist[] {
    this.#gather();
    if (this.#purged !== undefined) this.#push({ kind: "purge", through: this.#purged });
    this.#purged = undefined;
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Whether there are changes that are not part of any write yet. */
  get isDirty(): boolean {
    return this.#hardState !== undefined || this.#truncateFrom !== undefined || this.#hasEntries;
  }

  #gather(): void {
    if (!this.isDirty) return;
    const batch: { -readonly [Field in keyof LogWriteBatch]: LogWriteBatch[Field] } = {
      entries: this.#log.takeFresh(),
    };
    if (this.#hardState !== undefined) batch.hardState = this.#hardState;
    if (this.#truncateFrom !== undefined) batch.truncateFrom = this.#truncateFrom;
    if (this.#committed !== undefined) batch.committed = this.#committed;
    if (this.#hardState !== undefined) this.#hardStateSequence = this.#sequence + 1;
    this.#hardState = undefined;
    this.#truncateFrom = undefined;
    this.#committed = undefined;
    this.#hasEntries = false;
    this.#push({ kind: "write", batch });
  }

  #push(operation: LogOperation): void {
    this.#sequence += 1;
    this.#outstanding.push({ sequence: this.#sequence, last: this.#log.last });
    this.#effects.push({ kind: "persist", sequence: this.#sequence, operation });
  }
}
