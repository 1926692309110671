import type { CancelTimer, Clock, Random } from "@aspenjs/runtime";

/** Calls that back off within this time count as having failed together. */
const TOGETHER_MS = 10;

interface SharedTimer {
  readonly callbacks: Set<() => void>;
  readonly cancel: CancelTimer;
}

/**
 * Gives calls that have failed together the same random delay and one timer, so that their next attempts can share a
 * request. The randomness of a back-off is there to keep different clients apart, and not the calls of one.
 */
export class SharedBackOffs {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #numbersByBound = new Map<number, number>();
  readonly #timersByDelay = new Map<number, SharedTimer>();
  #sinceMs = -Infinity;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  below(bound: number): number {
    if (this.#clock.nowMs() - this.#sinceMs >= TOGETHER_MS) {
      this.#sinceMs = this.#clock.nowMs();
      this.#numbersByBound.clear();
      this.#timersByDelay.clear();
    }
    const number = this.#numbersByBound.get(bound) ?? this.#random.below(bound);
    this.#numbersByBound.set(bound, number);
    return number;
  }

  /** @param delayMs a delay that has just been drawn with `below` */
  setTimer(delayMs: number, callback: () => void): CancelTimer {
    const known = this.#timersByDelay.get(delayMs);
    const { callbacks, cancel } = known !== undefined && known.callbacks.size > 0 ? known : this.#start(delayMs);
    callbacks.add(callback);
    return () => {
      callbacks.delete(callback);
      if (callbacks.size === 0) cancel();
    };
  }

  #start(delayMs: number): SharedTimer {
    const callbacks = new Set<() => void>();
    const cancel = this.#clock.setTimer(delayMs, () => {
      for (const callback of callbacks) callback();
      callbacks.clear();
    });
    const timer = { callbacks, cancel };
    this.#timersByDelay.set(delayMs, timer);
    return timer;
  }
}
