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
  /**
   * What the clock of `openMemory` must be told so that a test can advance it by weeks in a moment. No other clock has it.
   * @internal
   */
  readonly still?:
    | {
        /** Declares that code of the user runs, which may do real I/O, until the returned function is called. */
        beginWork(): () => void;
        /**
         * Declares that the caller keeps renewing a lease. While `renew` succeeds, the clock may skip those renewals and keep
         * the lease alive by itself.
         * @returns the clock for the renewals and the age of the lease, which is `clock` without the skipped time, and a
         * function to call when the renewals have ended
         */
        keepLease(leaseId: number, clock: Clock, renew: () => Promise<unknown>): { readonly clock: Clock; end(): void };
      }
    | undefined;
}
