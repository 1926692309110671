/**
 * The clock for the internal timers of `openMemory`'s node and clients: heartbeats, retries, deadlines and polls. It
 * keeps running while the test's clock stands still, so that no call waits for ever.
 *
 * It advances by one fixed step for each tick of a real timer, so that a slow machine or a breakpoint makes no deadline
 * pass. When the test's clock advances, this clock jumps, and each overdue timer runs once, as in a process that was
 * suspended.
 */
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { outsideContext, TimerQueue } from "@aspenjs/runtime/internal";
import { holdProcess, inNextTurn } from "../system/event-loop.ts";
import type { StartRealTimer } from "../system/real-timer.ts";

export const TICK_MS = 10;
/**
 * How many ticks follow the last call. Then ticking stops, so that a store that was never closed costs nothing and can
 * be freed.
 */
const LINGER_TICKS = 3_000 / TICK_MS;
/**
 * How many event loop turns `settle` waits at most, because an application that calls the store in an endless loop
 * never goes quiet. Once this limit has been hit, the lower `BUSY_TURNS_MAX` applies.
 */
const SETTLE_TURNS_MAX = 20_000;
const BUSY_TURNS_MAX = 100;

export interface BackgroundTimeOptions {
  readonly startRealTimer: StartRealTimer;
  readonly wallMs: () => number;
  /** Whether the application is waiting for something that needs these timers. If so, the process is kept alive. */
  readonly isAwaited: () => boolean;
  /** Whether the ticks must go on although no call was made for some time. */
  readonly isInUse: () => boolean;
}

export class BackgroundTime {
  readonly nodeClock: Clock;
  readonly clientClock: Clock;
  readonly #options: BackgroundTimeOptions;
  /**
   * The timers of the node and of the clients. After a jump the node's run first, so that clients hear from it before
   * they check for its silence.
   */
  readonly #queues = [new TimerQueue(), new TimerQueue()] as const;
  #nowMs = 0;
  #sequence = 0;
  #deferredCount = 0;
  #jumpCount = 0;
  #ticksLeft = 0;
  #isTicking = false;
  #isBusy = false;
  #releaseProcess: (() => void) | undefined;

  constructor(options: BackgroundTimeOptions) {
    this.#options = options;
    this.nodeClock = this.#clockOf(this.#queues[0]);
    this.clientClock = this.#clockOf(this.#queues[1]);
  }

  /** Resolves when the node and the clients have nothing left to do at this moment. */
  async settle(): Promise<void> {
    const turnsMax = this.#isBusy ? BUSY_TURNS_MAX : SETTLE_TURNS_MAX;
    for (let turns = 0; turns < turnsMax; turns += 1) {
      await new Promise<void>(inNextTurn);
      this.#isBusy = this.#deferredCount > 0;
      if (!this.#isBusy) return;
    }
  }

  async jump(durationMs: number): Promise<void> {
    this.#jumpCount += 1;
    try {
      // If the application never goes quiet, the jump is limited to one tick, because its calls in flight would
      // otherwise time out.
      this.#nowMs += this.#isBusy ? Math.min(durationMs, TICK_MS) : durationMs;
      for (const queue of this.#queues) {
        for (let timer = queue.takeDue(this.#nowMs); timer !== undefined; timer = queue.takeDue(this.#nowMs)) {
          timer.callback();
          await this.settle();
        }
      }
    } finally {
      this.#jumpCount -= 1;
    }
  }

  /** Starts the ticks, and keeps the process alive, if the application is waiting for something. */
  wake(): void {
    if (this.#releaseProcess !== undefined || !this.#options.isAwaited()) return;
    this.#releaseProcess = holdProcess();
    this.#ticksLeft = LINGER_TICKS;
    if (!this.#isTicking) this.#planTick();
  }

  /** Lets the ticks end and the process exit. Call it when the store has been closed. */
  stop(): void {
    this.#ticksLeft = 0;
    this.#release();
  }

  #clockOf(queue: TimerQueue): Clock {
    return {
      nowMs: () => this.#nowMs,
      wallMs: this.#options.wallMs,
      setTimer: (delayMs, callback) => this.#setTimer(queue, delayMs, callback),
      defer: (callback) => this.#defer(callback),
    };
  }

  #setTimer(queue: TimerQueue, delayMs: number, callback: () => void): CancelTimer {
    if (delayMs > 0) {
      this.#sequence += 1;
      const timer = { dueAtMs: this.#nowMs + delayMs, sequence: this.#sequence, callback };
      queue.add(timer);
      this.wake();
      return () => queue.remove(timer);
    }
    let isCancelled = false;
    this.#defer(() => {
      if (!isCancelled) callback();
    });
    return () => {
      isCancelled = true;
    };
  }

  #defer(callback: () => void): void {
    this.#deferredCount += 1;
    inNextTurn(() => {
      this.#deferredCount -= 1;
      callback();
    });
    this.wake();
  }

  #planTick(): void {
    this.#isTicking = true;
    outsideContext(() => this.#options.startRealTimer(TICK_MS, () => this.#tick()));
  }

  #tick(): void {
    this.#ticksLeft -= 1;
    this.#release();
    this.wake();
    this.#isTicking = this.#ticksLeft > 0 || this.#options.isInUse();
    if (!this.#isTicking) return;
    this.#planTick();
    if (this.#jumpCount > 0) return;
    this.#nowMs += TICK_MS;
    for (const queue of this.#queues) {
      while (queue.nextDueAtMs <= this.#nowMs) queue.takeDue(this.#nowMs)?.callback();
    }
  }

  #release(): void {
    this.#releaseProcess?.();
    this.#releaseProcess = undefined;
  }
}
