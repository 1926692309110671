import { outsideContext } from "../context/async-context.ts";
import type { CancelTimer, Clock } from "../ports/clock.ts";

type TimerState =
  | { readonly kind: "idle" }
  | { readonly kind: "armed"; readonly dueAtMs: number; readonly cancel: CancelTimer }
  | { readonly kind: "stopped" };

/** A timer that fires this late shows that the event loop was busy. */
const LATE_MS = 50;
const IDLE: TimerState = { kind: "idle" };

/**
 * Runs a timer's callback now, or after pending input if the timer fired late. Timers fire before the event loop reads
 * its input, so after a long turn, messages that arrived in time may still be unread.
 */
export function afterInputIfLate(clock: Pick<Clock, "nowMs" | "defer">, dueAtMs: number, callback: () => void): void {
  if (clock.nowMs() - dueAtMs < LATE_MS) callback();
  else clock.defer(callback);
}

/**
 * One timer for a table of calls with deadlines. It is set to the earliest deadline, and the owner then looks through
 * its table. Most calls end long before their deadline, and cost no timer of their own.
 */
export class DeadlineTimer {
  readonly #clock: Clock;
  /** Ends the calls whose deadline has passed, and returns the earliest deadline that is left. */
  readonly #expire: (nowMs: number) => number | undefined;
  #state: TimerState = IDLE;

  constructor(clock: Clock, expire: (nowMs: number) => number | undefined) {
    this.#clock = clock;
    this.#expire = expire;
  }

  /** Makes sure that the timer fires at this time or earlier. */
  ensure(dueAtMs: number): void {
    const state = this.#state;
    if (state.kind === "stopped" || (state.kind === "armed" && state.dueAtMs <= dueAtMs)) return;
    if (state.kind === "armed") state.cancel();
    const delayMs = Math.max(0, dueAtMs - this.#clock.nowMs());
    // The timer is set outside the caller's async context, because it outlives that call and under load renews itself
    // indefinitely.
    const cancel = outsideContext(() => this.#clock.setTimer(delayMs, this.#onTimer));
    this.#state = { kind: "armed", dueAtMs, cancel };
  }

  stop(): void {
    if (this.#state.kind === "armed") this.#state.cancel();
    this.#state = { kind: "stopped" };
  }

  readonly #onTimer = (): void => {
    const state = this.#state;
    if (state.kind !== "armed") return;
    afterInputIfLate(this.#clock, state.dueAtMs, () => {
      if (this.#state === state) this.#onDue();
    });
  };

  #onDue(): void {
    this.#state = IDLE;
    const nextMs = this.#expire(this.#clock.nowMs());
    if (nextMs !== undefined) this.ensure(nextMs);
  }
}
