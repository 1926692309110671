import type { CancelTimer, Clock } from "@aspenjs/runtime";

/** Counts time in whole ticks for the core, and wakes the node when one of the core's timeouts is due (RS5). */
export class NodeTicks {
  readonly #clock: Clock;
  readonly #tickMs: number;
  readonly #onDue: () => void;
  #toldMs = 0;
  /** The time at which the core's next timeout is due, unless a message comes first. */
  #dueMs = Number.POSITIVE_INFINITY;
  /** When the wake-up timer fires; infinity when none is set. */
  #wakeMs = Number.POSITIVE_INFINITY;
  #cancelWake: CancelTimer = () => {};

  constructor(clock: Clock, tickMs: number, onDue: () => void) {
    this.#clock = clock;
    this.#tickMs = tickMs;
    this.#onDue = onDue;
  }

  start(): void {
    this.#toldMs = this.#clock.nowMs();
  }

  stop(): void {
    this.#cancelWake();
  }

  /** The number of whole ticks since the core was last told the time. */
  get elapsed(): number {
    const nowMs = this.#clock.nowMs();
    const ticks = Math.floor((nowMs - this.#toldMs) / this.#tickMs);
    // Count the tick by the same sum as `arm` does, which may round down. Otherwise a virtual clock could wake the node
    // at the same moment for ever, without a tick having passed.
    return this.#toldMs + (ticks + 1) * this.#tickMs <= nowMs ? ticks + 1 : ticks;
  }

  /**
   * Whether this process was busy or paused when the core's timeout was due. Messages may then be waiting to be read.
   */
  get isLate(): boolean {
    return this.#clock.nowMs() >= this.#dueMs + this.#tickMs;
  }

  /** Returns the elapsed ticks, and marks them as reported to the core. */
  take(): number {
    const { elapsed } = this;
    this.#toldMs += elapsed * this.#tickMs;
    return elapsed;
  }

  /**
   * Sets a timer for the core's next timeout. Most messages move that timeout further away, and the earlier timer is
   * then left as it is, which is cheaper: the step that it triggers sets the next one.
   */
  arm(ticksUntilDue: number): void {
    this.#dueMs = this.#toldMs + ticksUntilDue * this.#tickMs;
    if (this.#dueMs >= this.#wakeMs) return;
    this.#cancelWake();
    this.#wakeMs = this.#dueMs;
    this.#cancelWake = this.#clock.setTimer(Math.max(0, this.#wakeMs - this.#clock.nowMs()), () => {
      this.#wakeMs = Number.POSITIVE_INFINITY;
      this.#onDue();
    });
  }
}
