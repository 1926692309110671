import type { CancelTimer, Clock } from "@aspenjs/api";

/** Counts time in whole ticks for the core, and wakes the node when time alone makes it act (RS5). */
export class NodeTicks {
  readonly #clock: Clock;
  readonly #tickMs: number;
  readonly #onDue: () => void;
  #toldMs = 0;
  /** When the core acts next unless a message comes first. */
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

  /** Since the core was last told the time. */
  get elapsed(): number {
    const nowMs = this.#clock.nowMs();
    const ticks = Math.floor((nowMs - this.#toldMs) / this.#tickMs);
    // The sum in `arm` may round down. A virtual clock would then wake the node at the same moment for ever.
    return this.#toldMs + (ticks + 1) * this.#tickMs <= nowMs ? ticks + 1 : ticks;
  }

  /** Whether this process was busy or paused when the core should have acted. Messages may wait to be read. */
  get isLate(): boolean {
    return this.#clock.nowMs() >= this.#dueMs + this.#tickMs;
  }

  /** The core is told of these ticks now. */
  take(): number {
    const { elapsed } = this;
    this.#toldMs += elapsed * this.#tickMs;
    return elapsed;
  }

  /**
   * Sets a timer for the tick that is due next. Most messages move that tick further away. The timer stays as it is then, and
   * sets the next one when it fires.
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
