/** Cancels a timer. Does nothing when the timer has already fired. */
export type CancelTimer = () => void;

/** Time as a parameter. Programs pass the system clock, simulations a virtual one. */
export interface Clock {
  /** Monotonic milliseconds since an arbitrary origin, with a fraction. */
  nowMs(): number;
  /** Wall-clock milliseconds since 1970. For people and expiry dates, never for ordering. */
  wallMs(): number;
  setTimer(delayMs: number, callback: () => void): CancelTimer;
  /** Runs the callback once, after the other work of this turn of the event loop. */
  defer(callback: () => void): void;
  /**
   * Runs the callback right after the current one, before the event loop handles other input. Without this method,
   * `defer` is used.
   */
  soon?(callback: () => void): void;
  /**
   * The same clock, but with timers that do not keep the process alive, for upkeep that no caller waits for.
   * @internal
   */
  readonly background?: Clock;
}
