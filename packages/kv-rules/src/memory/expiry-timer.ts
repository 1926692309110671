import type { CancelTimer, Clock } from "@aspenjs/runtime";

/**
 * Wakes a memory store when something is due to expire. The timer is set only while a watch waits for a change, because
 * otherwise an expiry cannot be observed before the store's next call. So a store, which has no `close`, holds no timer
 * when it is left alone.
 */
export class ExpiryTimer {
  readonly #clock: Clock | undefined;
  readonly #catchUp: () => void;
  #dueAtMs = Infinity;
  #waitingCount = 0;
  #cancel: CancelTimer | undefined;

  constructor(clock: Clock | undefined, catchUp: () => void) {
    this.#clock = clock;
    this.#catchUp = catchUp;
  }

  /** Nothing expires before this time. */
  get dueAtMs(): number {
    return this.#dueAtMs;
  }

  set dueAtMs(dueAtMs: number) {
    if (dueAtMs === this.#dueAtMs) return;
    this.#dueAtMs = dueAtMs;
    this.#reset();
  }

  /** Keeps the timer set until the returned function is called, once. */
  hold(): () => void {
    this.#waitingCount += 1;
    if (this.#waitingCount === 1) this.#reset();
    return () => {
      this.#waitingCount -= 1;
      if (this.#waitingCount === 0) this.#reset();
    };
  }

  #reset(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    if (this.#clock === undefined || this.#waitingCount === 0 || this.#dueAtMs === Infinity) return;
    this.#cancel = this.#clock.setTimer(Math.max(0, this.#dueAtMs - this.#clock.nowMs()), () => {
      this.#catchUp();
      // Set the timer again, because the system's timers may fire a little early, before anything is due.
      this.#reset();
    });
  }
}
