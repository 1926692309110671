import type { Clock } from "@aspenjs/runtime";

/** Allows `burstMax` uses at once, and one more after every `periodMs`. */
export class RateLimit {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #burstMax: number;
  readonly #periodMs: number;
  /** The time at which the full burst is available again. Each use moves it one period further. */
  #restoredAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "nowMs">, burstMax: number, periodMs: number) {
    this.#clock = clock;
    this.#burstMax = burstMax;
    this.#periodMs = periodMs;
  }

  get isExhausted(): boolean {
    return this.#restoredAtMs - this.#clock.nowMs() > (this.#burstMax - 1) * this.#periodMs;
  }

  /** Counts one use and returns true, or returns false without counting if the limit is exhausted. */
  tryTake(): boolean {
    if (this.isExhausted) return false;
    this.#restoredAtMs = Math.max(this.#restoredAtMs, this.#clock.nowMs()) + this.#periodMs;
    return true;
  }
}
