import type { CancelTimer, Clock } from "@aspenjs/api";

/** While a node is alone and idle, all its polls run together, at this interval. */
const REST_MS = 5_000;

/**
 * Schedules polls that can find work only after a log entry was applied, or because of another node. While a node is
 * alone and applies nothing, the polls are postponed until its next entry, or for `REST_MS`. That saves CPU time,
 * because each wake-up of an idle thread takes about 0.2 ms.
 */
export class PollScheduler implements Pick<Clock, "setTimer"> {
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
    // Use an ordinary timer if the node has peers, or if an entry was applied so recently that the last poll may have
    // missed it.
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
