export const comparisonTiming = {
  /** How often a node checks whether a comparison is due, and asks for checksums that are still being computed. */
  pollMs: 250,
  /** The delay between a restart and the first comparison, so that nodes that start together share one comparison. */
  startDelayMs: 2_000,
  periodMs: 3_600_000,
  /** The period is at least this many times as long as a comparison takes. */
  periodFactor: 100,
  /** The first delay after a comparison without a result. It doubles up to `retryMsMax`. */
  retryMsMin: 1_000,
  retryMsMax: 300_000,
  /** The delay before a retry is at least this many times as long as the failed comparison took. */
  retryFactor: 4,
  /** A member takes no part in a comparison if it has not applied the log entry that marks it within this time. */
  reachMs: 10_000,
  roundMsMax: 3_600_000,
} as const;

/** Decides when a node asks for a comparison. It asks again and again until its state has matched. */
export class ComparisonSchedule {
  #dueMs: number;
  #retryMs: number = comparisonTiming.retryMsMin;
  #wasDamaged = false;

  /**
   * @param isRestart whether the node has run before. It then compares soon, even after a clean stop, because its files
   * may have been replaced meanwhile.
   */
  constructor(nowMs: number, isRestart: boolean) {
    this.#dueMs = nowMs + (isRestart ? comparisonTiming.startDelayMs : comparisonTiming.periodMs);
  }

  /** Returns whether a comparison is due now. If so, it also schedules the retry. */
  take(nowMs: number, isDamaged: boolean): boolean {
    if (isDamaged && !this.#wasDamaged) this.#dueMs = Math.min(this.#dueMs, nowMs + this.#retryMs);
    this.#wasDamaged = isDamaged;
    if (nowMs < this.#dueMs) return false;
    this.#dueMs = nowMs + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, comparisonTiming.retryMsMax);
    return true;
  }

  noteMatched(nowMs: number, durationMs: number): void {
    this.#dueMs = nowMs + Math.max(comparisonTiming.periodMs, comparisonTiming.periodFactor * durationMs);
    this.#retryMs = comparisonTiming.retryMsMin;
  }

  /**
   * Schedules a retry after a comparison that did not confirm this node's state, which includes one that replaced the
   * state.
   */
  noteUnproven(nowMs: number, durationMs: number): void {
    this.#dueMs = nowMs + Math.max(this.#retryMs, comparisonTiming.retryFactor * durationMs);
  }
}
