import type { CancelTimer, Clock } from "@aspenjs/runtime";

/** A node counts as steady when neither its leader nor the members have changed for this long. */
const STEADY_AFTER_MS = 10_000;
const ROUND_MS = 1_000;
const LONE_ROUND_MS = 5_000;
/** A poll joins a round that comes at most this much too early, so that one with the same period stays in step. */
const EARLY_MS = 100;

interface Poll {
  readonly dueMs: number;
  readonly callback: () => void;
  cancelTimer: CancelTimer | undefined;
}

/**
 * Schedules the periodic checks of a node ("polls"). They seldom find work while the node is steady, and waking an idle
 * thread costs more than most of them. So they then run together, in one round each second. A steady node without other
 * members has nothing to find until it applies an entry, and has a round only every five seconds until then.
 */
export class PollScheduler implements Pick<Clock, "setTimer"> {
  readonly #clock: Clock;
  readonly #isAlone: () => boolean;
  readonly #waiting = new Set<Poll>();
  #round: { readonly isLone: boolean; readonly cancel: CancelTimer } | undefined;
  #changedMs: number;
  #hasApplied = false;

  constructor(clock: Clock, isAlone: () => boolean) {
    this.#clock = clock;
    this.#isAlone = isAlone;
    this.#changedMs = clock.nowMs();
  }

  setTimer(delayMs: number, callback: () => void): CancelTimer {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#changedMs < STEADY_AFTER_MS && !this.#isAlone()) return this.#clock.setTimer(delayMs, callback);
    const poll: Poll = { dueMs: nowMs + delayMs, callback, cancelTimer: undefined };
    this.#waiting.add(poll);
    this.#planRound();
    return () => {
      poll.cancelTimer?.();
      if (this.#waiting.delete(poll) && this.#waiting.size === 0) this.#release();
    };
  }

  /** Lets all polls run at their own pace for a while, because something has happened that may give them work. */
  noteChange(): void {
    this.#changedMs = this.#clock.nowMs();
    this.#release();
  }

  noteApplied(): void {
    this.#hasApplied = true;
    if (this.#round?.isLone === true) this.#release();
  }

  #planRound(): void {
    if (this.#round !== undefined || this.#waiting.size === 0) return;
    const isLone = !this.#hasApplied && this.#isAlone();
    this.#hasApplied = false;
    this.#round = { isLone, cancel: this.#clock.setTimer(isLone ? LONE_ROUND_MS : ROUND_MS, () => this.#runRound()) };
  }

  #runRound(): void {
    this.#round = undefined;
    const untilMs = this.#clock.nowMs() + EARLY_MS;
    for (const poll of [...this.#waiting].filter(({ dueMs }) => dueMs <= untilMs)) {
      if (this.#waiting.delete(poll)) poll.callback();
    }
    this.#planRound();
  }

  /** Gives each poll that waits for a round a timer of its own. */
  #release(): void {
    this.#round?.cancel();
    this.#round = undefined;
    for (const poll of this.#waiting) {
      poll.cancelTimer = this.#clock.setTimer(Math.max(0, poll.dueMs - this.#clock.nowMs()), poll.callback);
    }
    this.#waiting.clear();
  }
}
