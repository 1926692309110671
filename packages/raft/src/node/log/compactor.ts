import type { FlushOutcome, LogIndex, SnapshotMeta, StateMachine, StorageFault } from "@aspenjs/ports";
import { bytesBehind, purgeableThrough, type Retention, type SizedLog } from "./log-retention.ts";

export interface CompactorDeps {
  readonly logStore: SizedLog;
  readonly stateMachine: Pick<StateMachine<unknown>, "flush" | "sync" | "latestSnapshot" | "damage">;
  /** A compaction is due when it can remove this many entries or bytes. */
  readonly compactionEntries: number;
  readonly compactionBytes: number;
  readonly retained: Retention;
  /** The most bytes of log that a node with few writes retains, if that is less than `retained.bytes`. */
  readonly quietRetainedBytes?: number;
  /** Returns the last confirmed log index of each follower that is answering and being sent entries. */
  readonly confirmed: () => readonly LogIndex[];
  /** Called when the state is durable, so that the log may be purged up to `through`. */
  readonly onPurgeable: (through: LogIndex) => void;
  readonly onFault: (fault: StorageFault) => void;
}

/**
 * A node counts as quiet if it applies at most `appliedMax` entries and `appliedBytesMax` in `periodMs`. A quiet node
 * compacts its log earlier: at `share` of the usual count or size, but not below `entriesMin` or `bytesMin`.
 */
const QUIET = {
  periodMs: 10_000,
  appliedMax: 100,
  appliedBytesMax: 1_048_576,
  share: 1 / 4,
  entriesMin: 10_000,
  bytesMin: 8 * 1_048_576,
};

/**
 * Decides when the log may shrink, and how far. It first makes the state machine's state durable, which writes no snapshot.
 * All that it needs to know is in the log, so restarts do not postpone a compaction.
 */
export class Compactor {
  readonly #deps: CompactorDeps;
  /**
   * The applied index at the last compaction. The next one waits for enough new entries after it, even if the last one
   * left many entries for a slow follower.
   */
  #attempted: LogIndex = 0;
  #isFlushing = false;
  #period = { elapsedMs: 0, applied: 0 };

  constructor(deps: CompactorDeps) {
    this.#deps = deps;
  }

  noteApplied(through: LogIndex): void {
    const isDue = this.#isDue(through) || globalThis.aspenFaultPoint?.("raft/compact-now") === true;
    if (isDue && !this.#isFlushing) void this.#compact(through, () => this.#makeDurable(through));
  }

  /**
   * Compacts the log of a node that has become quiet. Each start verifies the whole log, so what a burst of writes has
   * left should not stay until the next burst.
   */
  noteElapsed(elapsedMs: number, applied: LogIndex): void {
    this.#period.elapsedMs += elapsedMs;
    if (this.#period.elapsedMs < QUIET.periodMs) return;
    const { logStore, stateMachine, retained, compactionEntries, compactionBytes, quietRetainedBytes } = this.#deps;
    // Skip this period if a snapshot that was just installed ends beyond the log.
    if (applied > logStore.state.last.index) return;
    const isQuiet =
      applied - this.#period.applied <= QUIET.appliedMax &&
      bytesBehind(logStore, this.#period.applied, applied) <= QUIET.appliedBytesMax;
    this.#period = { elapsedMs: 0, applied };
    if (!isQuiet || this.#isFlushing || stateMachine.damage !== undefined) return;
    const purged = logStore.state.purged.index;
    const bytes = Math.min(retained.bytes, quietRetainedBytes ?? Infinity);
    const through = purgeableThrough(logStore, applied, { ...retained, bytes });
    const isEnough =
      through - purged >= Math.max(QUIET.entriesMin, QUIET.share * compactionEntries) ||
      bytesBehind(logStore, purged, through) >= Math.max(QUIET.bytesMin, QUIET.share * compactionBytes);
    if (isEnough) void this.#compact(applied, () => this.#makeDurable(applied), bytes);
  }

  /** Makes everything that is applied durable, and then compacts the log, of which at most `bytesMax` are retained. */
  flush(through: LogIndex, bytesMax = Infinity): Promise<void> {
    return this.#compact(through, () => this.#deps.stateMachine.flush(), bytesMax);
  }

  /**
   * Makes enough of the state durable for a compaction. The state machine flushes on its own schedule, so a flush is
   * forced only if it has stored less than half of the log.
   */
  async #makeDurable(through: LogIndex): Promise<FlushOutcome> {
    const { stateMachine, logStore } = this.#deps;
    const synced = await stateMachine.sync?.();
    if (synced?.kind === "fault") return synced;
    const purged = logStore.state.purged.index;
    // No flush is forced on a state machine that postpones it on purpose, because that machine bounds the log itself.
    if (synced?.isFlushPostponed === true) return synced;
    const isEnough = synced !== undefined && synced.durable.index - purged >= (through - purged) / 2;
    return isEnough ? synced : stateMachine.flush();
  }

  async #compact(through: LogIndex, makeDurable: () => Promise<FlushOutcome>, bytesMax = Infinity): Promise<void> {
    this.#isFlushing = true;
    this.#attempted = through;
    try {
      const outcome = await makeDurable();
      if (outcome.kind === "fault") return this.#deps.onFault(outcome.fault);
      // The index is capped, because a snapshot that was installed meanwhile may end beyond the log.
      const durable = Math.min(outcome.durable.index, this.#deps.logStore.state.last.index);
      this.#deps.onPurgeable(this.#purgeableThrough(durable, bytesMax));
    } catch (cause) {
      this.#deps.onFault({ code: "io_failed", message: "the state machine could not be made durable", cause });
    } finally {
      this.#isFlushing = false;
    }
  }

  /** Whether the log has grown so much since the snapshot that a follower which installs it would need another one. */
  isOvertaken({ lastIncluded, byteLength }: Pick<SnapshotMeta, "lastIncluded" | "byteLength">): boolean {
    const { logStore, compactionBytes } = this.#deps;
    const behind = bytesBehind(logStore, lastIncluded.index, logStore.state.last.index);
    return behind > this.#catchUpBytes(byteLength) + compactionBytes;
  }

  #isDue(through: LogIndex): boolean {
    const { logStore, retained } = this.#deps;
    const purged = logStore.state.purged.index;
    return (
      this.#isEnough(purged, through, retained) &&
      this.#isEnough(Math.max(purged, this.#attempted), through, { entries: 0, bytes: 0 })
    );
  }

  /** Whether the entries after `index` are enough for a compaction, not counting the given amount that is retained. */
  #isEnough(index: LogIndex, through: LogIndex, { entries, bytes }: Retention): boolean {
    const { logStore, compactionEntries, compactionBytes } = this.#deps;
    if (through - index >= entries + compactionEntries) return true;
    return bytesBehind(logStore, index, through) >= bytes + compactionBytes;
  }

  /**
   * Returns how far the log may be purged. The entries that a slow follower still lacks are kept, up to the size of a
   * snapshot: otherwise it would need a snapshot, and as much may be written again while that is on its way.
   */
  #purgeableThrough(durable: LogIndex, bytesMax: number): LogIndex {
    const { logStore, retained, stateMachine, confirmed } = this.#deps;
    const usual = purgeableThrough(logStore, durable, { ...retained, bytes: Math.min(retained.bytes, bytesMax) });
    const held = confirmed().filter((index) => index >= logStore.state.purged.index);
    const slowest = Math.min(...held);
    if (slowest >= usual || logStore.byteLength === undefined) return usual;
    const bytes = this.#catchUpBytes(stateMachine.latestSnapshot?.byteLength ?? 0);
    return Math.max(slowest, purgeableThrough(logStore, durable, { entries: Number.POSITIVE_INFINITY, bytes }));
  }

  #catchUpBytes(snapshotBytes: number): number {
    return Math.max(this.#deps.retained.bytes, snapshotBytes);
  }
}
