export const comparisonTiming = {
  /** How often a node checks whether a comparison is due, and asks for checksums that are still being computed. */
  pollMs: 250,
  /** After a start. Nodes that start together then share one comparison. */
  startDelayMs: 2_000,
  periodMs: 3_600_000,
  /** The period is at least this many times as long as a comparison takes. */
  periodFactor: 100,
  /** After an attempt without a result. The delay doubles up to `retryMsMax`. */
  retryMsMin: 1_000,
  retryMsMax: 300_000,
  /** The delay is at least this many times as long as that attempt took. */
  retryFactor: 4,
  /** A member that has not applied the marking entry by then takes no part. */
  reachMs: 10_000,
  roundMsMax: 3_600_000,
} as const;

/** Decides when a node asks for a comparison. It asks again and again until its state has matched. */
export class ComparisonSchedule {
  #dueMs: number;
  #retryMs: number = comparisonTiming.retryMsMin;
  #wasDamaged = false;

  /** @param isRestart any restart counts as one after a crash: the files may also have been replaced meanwhile */
  constructor(nowMs: number, isRestart: boolean) {
    this.#dueMs = nowMs + (isRestart ? comparisonTiming.startDelayMs : comparisonTiming.periodMs);
  }

  /** @returns whether to ask now */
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

  /** The state was not shown to be right. That includes a state that was just replaced. */
  noteUnproven(nowMs: number, durationMs: number): void {
    this.#dueMs = nowMs + Math.max(this.#retryMs, comparisonTiming.retryFactor * durationMs);
  }
}
