import type { LeaseId } from "@aspenjs/kv";
import { wrongCall } from "@aspenjs/kv/internal";
import type { CancelTimer } from "@aspenjs/runtime";
import { bindToContext, sleep, TimerQueue } from "@aspenjs/runtime/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { StartRealTimer } from "../system/real-timer.ts";
import { TICK_MS, type BackgroundTime } from "./background-time.ts";
import { KeptLeases, SKIP_MS_MIN } from "./kept-leases.ts";
import type { MemoryClock } from "./memory-client.ts";
import { RunningWork } from "./running-work.ts";

/** What the test's clock needs of the node and its clients. */
export interface ClockedStore {
  revision(): number;
  /**
   * Returns how many client requests and retry delays are pending. Their timers fire only when background time moves.
   */
  waiterCount(): number;
  nextExpiryInMs(withinMs: number, ignored: ReadonlySet<LeaseId>): number | undefined;
  expireAllDue(): Promise<void>;
  renewLeases(leaseIds: ReadonlySet<LeaseId>): Promise<void>;
}

interface ClockParts {
  readonly wallStartMs: number;
  readonly background: BackgroundTime;
  readonly store: ClockedStore;
  readonly startRealTimer: StartRealTimer;
}

/**
 * The background clock of an idle store may lag by this share of the idle time. Each of its jumps runs all heartbeats
 * and polls, which would be half the cost of a test that advances hour by hour.
 */
const IDLE_LAG_SHARE = 1 / 8;
const NO_LEASES: ReadonlySet<LeaseId> = new Set();

/**
 * A clock that moves only by `advance`, from one stop to the next (ETC1). Its timers count whole milliseconds, as those
 * of the system do.
 */
export function createStillClock(parts: ClockParts): MemoryClock {
  return new StillTime(parts).clock;
}

class StillTime {
  readonly clock: MemoryClock;
  readonly #background: BackgroundTime;
  readonly #store: ClockedStore;
  readonly #leases: KeptLeases;
  readonly #work: RunningWork;
  readonly #timers = new TimerQueue();
  #nowMs = 0;
  #sequence = 0;
  /** When the test or a timer last gave the store something new to do. */
  #changedAtMs = 0;
  /** The store's state at the end of the previous `advance`. A difference shows that the test has made calls since. */
  #lastSeen = { revision: 0, waiterCount: 0 };
  /** How much time the background clock has yet to make up. */
  #lagMs = 0;
  #advancing: Promise<unknown> = Promise.resolve();

  constructor({ wallStartMs, background, store, startRealTimer }: ClockParts) {
    const nowMs = (): number => this.#nowMs;
    this.#background = background;
    this.#store = store;
    this.#leases = new KeptLeases({ nowMs, setTimer: (...given) => this.#setTimer(...given) });
    this.#work = new RunningWork({ startRealTimer, settle: () => background.settle() });
    this.clock = {
      still: { beginWork: () => this.#work.begin(), keepLease: (...given) => this.#leases.keep(...given) },
      nowMs,
      wallMs: () => Math.floor(wallStartMs + nowMs()),
      setTimer: (delayMs, callback) => this.#setTimer(this.#timers, nowMs(), delayMs, callback),
      defer: (callback) => background.clientClock.defer(bindToContext(callback)),
      advance: async (durationMs) => {
        assertDuration(durationMs);
        const done = this.#advancing.then(() => this.#advance(durationMs));
        // The error goes to this caller through `done`. The next `advance` only has to wait until this one has ended.
        this.#advancing = done.catch(() => undefined);
        await done;
      },
    };
  }

  #setTimer(queue: TimerQueue, fromMs: number, delayMs: number, given: () => void): CancelTimer {
    const callback = bindToContext(given);
    if (!(delayMs > 0)) return this.#background.clientClock.setTimer(0, callback);
    this.#sequence += 1;
    const timer = { dueAtMs: fromMs + Math.ceil(delayMs), sequence: this.#sequence, callback };
    queue.add(timer);
    return () => queue.remove(timer);
  }

  async #runDue(): Promise<void> {
    await this.#store.expireAllDue();
    await this.#background.settle();
    const takeDue = () => this.#leases.takeDue() ?? this.#timers.takeDue(this.#nowMs);
    for (let timer = takeDue(); timer !== undefined; timer = takeDue()) {
      timer.callback();
      await this.#background.settle();
    }
    await this.#work.untilDone();
  }

  /** Returns the time of the next timer or expiry, apart from those of the skipped leases. */
  #nextStopMs(limitMs: number, skipped: ReadonlySet<LeaseId>): number {
    const timerMs = Math.min(limitMs, this.#timers.nextDueAtMs, this.#leases.nextDueAtMs(skipped));
    return Math.min(timerMs, this.#nowMs + (this.#store.nextExpiryInMs(timerMs - this.#nowMs, skipped) ?? Infinity));
  }

  async #moveToNextStop(limitMs: number): Promise<void> {
    const candidates = this.#leases.candidates();
    const isFar = candidates.size > 0 && this.#nextStopMs(limitMs, candidates) > this.#nowMs + SKIP_MS_MIN;
    const skipped = isFar ? await this.#leases.renewable(candidates, () => this.#background.settle()) : NO_LEASES;
    const stopMs = this.#nextStopMs(limitMs, skipped);
    this.#leases.skip(skipped, stopMs - this.#nowMs);
    this.#nowMs = stopMs;
    await this.#store.renewLeases(skipped);
  }

  #moveBackground(passedMs: number): Promise<void> {
    // The lag is not made up while a call waits, because it arose before that call and must not use up its deadline.
    const caughtUpMs = this.#store.waiterCount() === 0 ? this.#lagMs : 0;
    this.#lagMs -= caughtUpMs;
    return this.#background.jump(passedMs + caughtUpMs);
  }

  async #advance(durationMs: number): Promise<void> {
    const endMs = this.#nowMs + durationMs;
    await this.#background.settle();
    await this.#work.untilDone();
    if (
      this.#store.revision() !== this.#lastSeen.revision ||
      this.#store.waiterCount() !== this.#lastSeen.waiterCount
    ) {
      this.#changedAtMs = this.#nowMs;
    }
    for (;;) {
      // While a client waits for the background clock, the steps double, so that retries run early, and a year of
      // endless retries needs only 33 steps.
      const fromMs = this.#nowMs;
      const stepMs = this.#store.waiterCount() > 0 ? Math.max(TICK_MS, this.#nowMs - this.#changedAtMs) : Infinity;
      await this.#moveToNextStop(Math.min(endMs, this.#nowMs + stepMs));
      if (this.#nowMs >= endMs) return this.#finish(this.#nowMs - fromMs);
      await this.#moveBackground(this.#nowMs - fromMs);
      const revision = this.#store.revision();
      const hasTimer = this.#timers.nextDueAtMs <= this.#nowMs;
      await this.#runDue();
      if (hasTimer && this.#store.revision() !== revision) this.#changedAtMs = this.#nowMs;
    }
  }

  /** At the last stop the background clock moves last, so that the test also sees what follows a short back-off. */
  async #finish(passedMs: number): Promise<void> {
    const revision = this.#store.revision();
    const hasTimer = this.#timers.nextDueAtMs <= this.#nowMs;
    await this.#runDue();
    const isIdle = !hasTimer && this.#store.waiterCount() === 0 && this.#store.revision() === revision;
    if (isIdle && this.#lagMs + passedMs < (this.#nowMs - this.#changedAtMs) * IDLE_LAG_SHARE) this.#lagMs += passedMs;
    else await this.#moveBackground(passedMs);
    await this.#work.untilDone();
    this.#lastSeen = { revision, waiterCount: this.#store.waiterCount() };
  }
}

export function createRunningClock({ wallStartMs, background, store }: ClockParts): MemoryClock {
  const system = createSystemClock();
  const startMs = system.nowMs();
  const nowMs = (): number => system.nowMs() - startMs;
  return {
    ...system,
    nowMs,
    wallMs: () => Math.floor(wallStartMs + nowMs()),
    async advance(durationMs) {
      assertDuration(durationMs);
      const endMs = nowMs() + durationMs;
      while (nowMs() < endMs) await sleep(system, endMs - nowMs());
      await store.expireAllDue();
      await background.settle();
    },
  };
}

/** The longest advance, a thousand years, which keeps dates and log times within the range of their formats. */
const ADVANCE_MS_MAX = 1_000 * 366 * 86_400_000;

function assertDuration(durationMs: unknown): void {
  if (typeof durationMs === "number" && durationMs >= 0 && durationMs <= ADVANCE_MS_MAX) return;
  const problem = "the clock advances by a number of milliseconds, from 0 to a thousand years";
  throw wrongCall(problem, "await aspen.clock.advance(1_000)");
}
