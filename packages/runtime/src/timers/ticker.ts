import type { CancelTimer, Clock } from "../ports/clock.ts";

/**
 * A new timer is started only when each existing one has this many callbacks. Few timers mean few wake-ups, and small
 * groups keep each turn of the event loop short.
 */
const GROUP_SIZE = 64;
const TIMERS_MAX = 16;

interface Group {
  readonly callbacks: Set<() => void>;
  cancelTimer: CancelTimer;
}

/**
 * Calls many callbacks once in each period, with a few timers. Waking up for each of thousands of connections costs several
 * times as much as their work.
 */
export class Ticker {
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #periodMs: number;
  readonly #groups = new Set<Group>();

  constructor(clock: Pick<Clock, "setTimer">, periodMs: number) {
    this.#clock = clock;
    this.#periodMs = periodMs;
  }

  /** Adds a callback, which first runs within one period. Returns a function that removes it. */
  add(callback: () => void): CancelTimer {
    const [smallest] = [...this.#groups].sort((left, right) => left.callbacks.size - right.callbacks.size);
    const isFull = smallest === undefined || (smallest.callbacks.size >= GROUP_SIZE && this.#groups.size < TIMERS_MAX);
    const group = isFull ? this.#newGroup() : smallest;
    group.callbacks.add(callback);
    return () => {
      if (!group.callbacks.delete(callback) || group.callbacks.size > 0) return;
      group.cancelTimer();
      this.#groups.delete(group);
    };
  }

  #newGroup(): Group {
    const tick = (): void => {
      group.cancelTimer = this.#clock.setTimer(this.#periodMs, tick);
      for (const callback of group.callbacks) callback();
    };
    const group: Group = { callbacks: new Set(), cancelTimer: this.#clock.setTimer(this.#periodMs, tick) };
    this.#groups.add(group);
    return group;
  }
}
