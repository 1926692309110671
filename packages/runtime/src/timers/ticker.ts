import type { CancelTimer, Clock } from "../ports/clock.ts";

/** Each timer wakes the process. With fewer of them, one turn of the event loop would have too much to do. */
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

  /** The first call comes after one period, or earlier if there are many callbacks. */
  add(callback: () => void): CancelTimer {
    const group = this.#groups.size < TIMERS_MAX ? this.#newGroup() : this.#smallestGroup();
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

  #smallestGroup(): Group {
    return [...this.#groups].reduce((least, group) => (group.callbacks.size < least.callbacks.size ? group : least));
  }
}
