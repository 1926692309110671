import type { CancelTimer, Clock } from "@aspenjs/api";

/** How often the polls of a resting node run, all in one turn. */
const REST_MS = 5_000;

/**
 * Timers for polls that find work only after an entry was applied, or because of another node. While a lone node applies
 * nothing, they wait for its next entry: each wake-up of an idle thread takes about 0.2 ms.
 */
export class Polls implements Pick<Clock, "setTimer"> {
  readonly #clock: Clock;
  readonly #isAlone: () => boolean;
  readonly #resting = new Set<() => void>();
  #cancelRest: CancelTimer | undefined;
  #appliedMs: number;

  constructor(clock: Clock, isAlone: () => boolean) {
    this.#clock = clock;
    this.#isAlone = isAlone;
    this.#appliedMs = clock.nowMs();
  }

  setTimer(delayMs: number, callback: () => void): CancelTimer {
    const clock = this.#clock;
    const setMs = clock.nowMs();
    // The poll that has just ended may have missed a recent entry.
    if (setMs - this.#appliedMs <= delayMs || !this.#isAlone()) return clock.setTimer(delayMs, callback);
    let cancel: CancelTimer | undefined;
    const wake = (): void => void (cancel = clock.setTimer(Math.max(0, setMs + delayMs - clock.nowMs()), callback));
    this.#resting.add(wake);
    this.#cancelRest ??= clock.setTimer(REST_MS, () => this.#endRest());
    return () => {
      cancel?.();
      if (this.#resting.delete(wake) && this.#resting.size === 0) this.#endRest();
    };
  }

  noteApplied(): void {
    this.#appliedMs = this.#clock.nowMs();
    if (this.#resting.size > 0) this.#endRest();
  }

  #endRest(): void {
    this.#cancelRest?.();
    this.#cancelRest = undefined;
    for (const wake of this.#resting) wake();
    this.#resting.clear();
  }
}
