import { defer } from "#platform/time";
import { assert } from "../errors/assert.ts";
import type { CancelTimer, Clock } from "../ports/clock.ts";
import { TimerQueue, type VirtualTimer } from "../timers/timer-queue.ts";

/** A clock that a test moves. Timers run by due time, equal ones in the order in which they were set. */
export interface VirtualClock extends Clock {
  /** Runs everything that is due within the next `ms`, and lets promises settle after each event. */
  advance(ms: number): Promise<void>;
  /** Runs events until the promise settles. Rejects when it does not settle within `withinMs` of virtual time. */
  settle<Value>(promise: Promise<Value>, withinMs?: number): Promise<Value>;
  /** Moves time to the next event and runs it, without letting promises settle. Returns `false` when there is none. */
  runNext(): boolean;
  readonly pendingTimers: number;
  readonly pendingDeferred: number;
}

/** The times at which a virtual clock starts. */
export interface VirtualClockOptions {
  readonly startMs?: number;
  /** The wall-clock time at the start, in milliseconds since 1970. */
  readonly wallStartMs?: number;
}

const SETTLE_WITHIN_MS = 600_000;

/** Creates a clock whose time passes only when the test advances it. */
export function createVirtualClock(options: VirtualClockOptions = {}): VirtualClock {
  const { startMs = 0, wallStartMs = 1_700_000_000_000 } = options;
  const timers = new TimerQueue();
  const deferred: (() => void)[] = [];
  let nowMs = startMs;
  let sequence = 0;

  const runNext = (untilMs = Number.POSITIVE_INFINITY): boolean => {
    const callback = deferred.shift();
    if (callback !== undefined) {
      callback();
      return true;
    }
    const timer = timers.takeDue(untilMs);
    if (timer === undefined) return false;
    nowMs = Math.max(nowMs, timer.dueAtMs);
    timer.callback();
    return true;
  };

  return {
    nowMs: () => nowMs,
    wallMs: () => wallStartMs + Math.floor(nowMs - startMs),
    setTimer: (delayMs, callback): CancelTimer => {
      assert(delayMs >= 0, "a timer lies ahead");
      sequence += 1;
      const timer: VirtualTimer = { dueAtMs: nowMs + delayMs, sequence, callback };
      timers.add(timer);
      return () => timers.remove(timer);
    },
    defer: (callback) => {
      deferred.push(callback);
    },
    async advance(ms) {
      const untilMs = nowMs + ms;
      await promisesSettled();
      while (runNext(untilMs)) await promisesSettled();
      nowMs = untilMs;
    },
    async settle(promise, withinMs = SETTLE_WITHIN_MS) {
      const untilMs = nowMs + withinMs;
      let isSettled = false;
      const mark = (): void => {
        isSettled = true;
      };
      promise.then(mark, mark);
      await promisesSettled();
      while (!isSettled) {
        if (!runNext(untilMs)) throw new Error(`nothing more happens within ${withinMs} ms of virtual time`);
        await promisesSettled();
      }
      return promise;
    },
    runNext: () => runNext(),
    get pendingTimers() {
      return timers.size;
    },
    get pendingDeferred() {
      return deferred.length;
    },
  };
}

/** Waits for a turn of the real event loop, which runs all continuations of settled promises first. */
function promisesSettled(): Promise<void> {
  return new Promise((resolve) => {
    defer(resolve);
  });
}
