import type { LogAction } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { Clock } from "@aspenjs/runtime";

/**
 * The command with which a leader writes the current log time into the log. It changes nothing else, because the key
 * never exists. Every release can apply it, and watches and log subscribers do not see it.
 */
export const RECORD_TIME: LogAction = { kind: "delete", key: `${SYSTEM_KEY_PREFIX}log-time` };

/**
 * Log time, which the leader stamps on commands. It continues from the last log time applied here and advances with the
 * monotonic clock, so it never goes back. A new leader adds the time that has passed (`features/time/time-keeper.ts`).
 * The state machine keeps the maximum.
 *
 * A new leader may still have to apply entries of a much later log time that were committed before its election. This
 * clock jumps ahead to them. Otherwise log time would stand still until the clock had caught up, and no lease would
 * end.
 */
export class LogClock {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #applied: { readonly logTimeMs: number };
  #baseMs = 0;
  #startMs = 0;

  constructor(clock: Pick<Clock, "nowMs">, applied: { readonly logTimeMs: number }) {
    this.#clock = clock;
    this.#applied = applied;
  }

  /** Restarts the clock from the last applied log time. Call it when this node is elected. */
  start(): void {
    this.#startFrom(this.#applied.logTimeMs);
  }

  /** Log time minus the monotonic clock, before rounding. */
  get offsetMs(): number {
    this.nowMs();
    return this.#baseMs - this.#startMs;
  }

  advance(gapMs: number): void {
    this.#baseMs += gapMs;
  }

  nowMs(): number {
    const nowMs = Math.floor(this.#baseMs + this.#clock.nowMs() - this.#startMs);
    const { logTimeMs } = this.#applied;
    if (logTimeMs <= nowMs) return nowMs;
    this.#startFrom(logTimeMs);
    return logTimeMs;
  }

  #startFrom(baseMs: number): void {
    this.#baseMs = baseMs;
    this.#startMs = this.#clock.nowMs();
  }
}
