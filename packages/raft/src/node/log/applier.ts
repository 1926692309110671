import type { ApplyOutcome, LogEntry, LogId, LogIndex, LogStore, StateMachine, StorageFault } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { LatencyRecorder } from "../metrics/latency-recorder.ts";

export interface ApplierDeps<Result> {
  readonly logStore: LogStore;
  readonly stateMachine: StateMachine<Result>;
  readonly clock: Clock;
  readonly latency: LatencyRecorder;
  /**
   * Called after entries were applied. `results` has the result of each entry, or `undefined`, at the same position.
   */
  readonly onResults: (entries: readonly LogId[], results: readonly (Result | undefined)[]) => void;
  /** Everything up to `through` is applied. */
  readonly onApplied: (through: LogIndex) => void;
  readonly onFault: (fault: StorageFault) => void;
  /** Called when the state machine can apply no more entries, because its state is damaged or is being replaced. */
  readonly onStuck: () => void;
  /**
   * Lets the applier refuse an entry that needs a damaged part of the state, and apply a blank one in its place.
   * Without this, applying stops at such an entry.
   */
  readonly refusals?: {
    /**
     * Whether the entry may be refused: no other node has it or is about to get it, and no caller was told that it took
     * effect.
     */
    isAllowed(index: LogIndex): boolean;
    onRefused(index: LogIndex): void;
  };
}

/**
 * Applies committed entries to the state machine in slices, and lets the event loop turn between them. The length of a slice
 * follows from how long the last one took (RS4).
 */
export class Applier<Result> {
  readonly #deps: ApplierDeps<Result>;
  /** The last index that the core has asked to be applied. That entry is committed, and durable in the log. */
  through: LogIndex;
  #sliceEntries = 1;
  #isStopped = false;
  /** Resolves when the state machine is free for the next task. */
  #tail: Promise<void> = Promise.resolve();
  #isRunning = false;
  /**
   * The applied index at which damage has stopped the state machine. Applying resumes when a snapshot changes that
   * index.
   */
  #stuckAt: LogIndex | undefined;
  #isPaused = false;

  constructor(deps: ApplierDeps<Result>) {
    this.#deps = deps;
    this.through = deps.stateMachine.appliedState.lastApplied.index;
  }

  get applied(): LogIndex {
    return this.#deps.stateMachine.appliedState.lastApplied.index;
  }

  get isStuck(): boolean {
    return this.#isPaused || (this.#stuckAt !== undefined && this.#stuckAt === this.applied) || this.isBehindLog;
  }

  /** Whether the state is damaged and ends before the log starts, so that only a snapshot can repair it (RS6). */
  get isBehindLog(): boolean {
    return this.#deps.stateMachine.damage !== undefined && this.applied < this.#deps.logStore.state.purged.index;
  }

  /**
   * The lowest index at which a snapshot for a repair may end. If the state is behind the log, that is after the purge
   * point: the core counts that point as applied, and takes the membership only from a later snapshot.
   */
  get neededIndex(): LogIndex {
    return this.isBehindLog ? this.#deps.logStore.state.purged.index + 1 : this.applied;
  }

  /** Resolves when no entry is being applied. No more are applied until `resume`. */
  pause(): Promise<void> {
    this.#isPaused = true;
    this.#deps.onStuck();
    return this.#tail;
  }

  /**
   * Continues applying after `pause`. It also retries a stuck state, which a snapshot at the same index may have
   * replaced.
   */
  resume(): void {
    this.#isPaused = false;
    this.#stuckAt = undefined;
    this.applyThrough(this.through);
  }

  applyThrough(index: LogIndex): void {
    this.through = Math.max(this.through, index);
    if (this.#isRunning || this.#isStopped || this.isStuck) return;
    this.#isRunning = true;
    this.#tail = this.#tail.then(this.#run);
  }

  /** Runs `task` while no entry is applied: for installing a snapshot. */
  exclusive<Value>(task: () => Promise<Value>): Promise<Value> {
    const result = this.#tail.then(task);
    this.#tail = result.then(
      () => {},
      () => {},
    );
    return result;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#tail;
  }

  readonly #run = async (): Promise<void> => {
    const { stateMachine, clock, refusals } = this.#deps;
    try {
      for (let { applied } = this; !this.#isStopped && !this.#isPaused && applied < this.through;) {
        let entries = this.#readSlice(applied);
        if (entries === undefined) return;
        const startMs = clock.nowMs();
        let outcome = await stateMachine.apply(entries);
        const refusable = outcome.kind === "damaged" && this.applied === applied && outcome.refusable;
        if (refusable && refusals?.isAllowed(refusable.index) === true) {
          await refusable.prepare();
          entries = entries.slice(0, refusable.index - applied);
          outcome = await this.#applyWithout(refusable.index, entries);
        }
        if (!this.#noteOutcome(entries, outcome, clock.nowMs() - startMs)) return;
        applied = this.applied;
        this.#deps.onApplied(applied);
        if (applied < this.through) await new Promise<void>((resolve) => clock.defer(resolve));
      }
    } catch (cause) {
      this.#fail({ code: "io_failed", message: "the state machine failed unexpectedly", cause });
    } finally {
      this.#isRunning = false;
    }
  };

  /** @returns whether the entries were applied */
  #noteOutcome(entries: readonly LogEntry[], outcome: ApplyOutcome<Result>, durationMs: number): boolean {
    if (outcome.kind === "fault") {
      this.#fail(outcome.fault);
      return false;
    }
    if (outcome.kind === "damaged") {
      this.#stuckAt = this.applied;
      this.#deps.onStuck();
      return false;
    }
    this.#deps.latency.record(durationMs);
    this.#adaptSlice(entries.length, durationMs);
    assert(outcome.results.length === entries.length, "the state machine returns a result for every entry");
    this.#deps.onResults(entries, outcome.results);
    return true;
  }

  /**
   * Applies the entries with a blank one in place of the refused entry at `index`. The refusal is reported only when
   * the state is durable beyond that entry, because a restart would otherwise apply it after all.
   */
  async #applyWithout(index: LogIndex, entries: readonly LogEntry[]): Promise<ApplyOutcome<Result>> {
    const { stateMachine, refusals } = this.#deps;
    const outcome = await stateMachine.apply(
      entries.map((entry) => (entry.index === index ? { ...entry, payload: { kind: "blank" } } : entry)),
    );
    if (outcome.kind !== "applied") return outcome;
    const flushed = await stateMachine.flush();
    if (flushed.kind === "fault") return flushed;
    if (flushed.durable.index < index) {
      return { kind: "damaged", fault: { code: "corrupt", message: "the state cannot be stored" } };
    }
    refusals?.onRefused(index);
    return outcome;
  }

  #readSlice(applied: LogIndex): readonly LogEntry[] | undefined {
    const from = applied + 1;
    const sliceEntries = globalThis.aspenFaultPoint?.("raft/apply-one-entry") === true ? 1 : this.#sliceEntries;
    const to = Math.min(this.through, applied + sliceEntries) + 1;
    const outcome = this.#deps.logStore.read(from, to, limits.applyBytesMax);
    switch (outcome.kind) {
      case "entries":
        return outcome.entries;
      case "purged":
        this.#fail({ code: "corrupt", message: `the log was purged before entry ${from} was applied` });
        return undefined;
      case "fault":
        this.#fail(outcome.fault);
        return undefined;
    }
  }

  #adaptSlice(entryCount: number, durationMs: number): void {
    if (durationMs > limits.applySliceMs) {
      // Shrink the slice in proportion to the measured time. Halving it would adapt too slowly, as one command may take
      // a second.
      this.#sliceEntries = Math.max(1, Math.floor((entryCount * limits.applySliceMs) / durationMs));
    } else if (entryCount >= this.#sliceEntries && durationMs < limits.applySliceMs / 2) {
      this.#sliceEntries = Math.min(limits.applyEntriesMax, this.#sliceEntries * 2);
    }
  }

  #fail(fault: StorageFault): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#deps.onFault(fault);
  }
}
