import type { FlushOutcome, LogIndex, SnapshotMeta, StateMachine, StorageFault } from "@aspenjs/api";
import { bytesBehind, purgeableThrough, type Retention, type SizedLog } from "./log-retention.ts";

export interface CompactorDeps {
  readonly logStore: SizedLog;
  readonly stateMachine: Pick<StateMachine<unknown>, "flush" | "sync" | "latestSnapshot" | "damage">;
  /** A compaction is due when it can remove this many entries or bytes. */
  readonly compactionEntries: number;
  readonly compactionBytes: number;
  readonly retained: Retention;
  /** What a quiet node retains at most, if that is less than `retained.bytes`. */
  readonly quietRetainedBytes?: number;
  /** The last entries that followers have confirmed which answer and replicate the log. */
  readonly confirmed: () => readonly LogIndex[];
  /** The state is durable, and the log may lose the entries up to here. */
  readonly onPurgeable: (through: LogIndex) => void;
  readonly onFault: (fault: StorageFault) => void;
}

/**
 * A node is quiet if it applies at most `appliedMax` entries and `appliedBytesMax` in a period. It then compacts at a share of the
 * usual count or size.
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
  /** How far the state was applied at the last compaction, which may have left entries to a slow follower. */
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

  /** Each start verifies the whole log, so what a burst of writes has left should not stay until the next burst. */
  noteElapsed(elapsedMs: number, applied: LogIndex): void {
    this.#period.elapsedMs += elapsedMs;
    if (this.#period.elapsedMs < QUIET.periodMs) return;
    const { logStore, stateMachine, retained, compactionEntries, compactionBytes, quietRetainedBytes } = this.#deps;
    // A snapshot that was just installed ends beyond the log.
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

  /** Makes everything durable that is applied. */
  flush(through: LogIndex, bytesMax = Infinity): Promise<void> {
    return this.#compact(through, () => this.#deps.stateMachine.flush(), bytesMax);
  }

  /** The state machine stores what it applies at times of its own. When it has stored half of the log, that is enough. */
  async #makeDurable(through: LogIndex): Promise<FlushOutcome> {
    const { stateMachine, logStore } = this.#deps;
    const synced = await stateMachine.sync?.();
    if (synced?.kind === "fault") return synced;
    const purged = logStore.state.purged.index;
    // A machine that postpones its flush bounds the log itself.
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
      // A snapshot that was installed meanwhile ends beyond the log.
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

  /** Whether the entries after `index` are worth a compaction, besides those that stay. */
  #isEnough(index: LogIndex, through: LogIndex, { entries, bytes }: Retention): boolean {
    const { logStore, compactionEntries, compactionBytes } = this.#deps;
    if (through - index >= entries + compactionEntries) return true;
    return bytesBehind(logStore, index, through) >= bytes + compactionBytes;
  }

  /**
   * A follower that catches up keeps what it lacks, up to the size of a snapshot: it would need one otherwise, and while that
   * is on its way as much may be written again.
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
