import { wrongCall } from "@aspenjs/api/internal";
import { bindToContext, sleep, TimerQueue } from "@aspenjs/runtime/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { TICK_MS, type BackgroundTime } from "./background-time.ts";
import type { MemoryClock } from "./memory-client.ts";

/** Lets the test's clock find and trigger the store's expiries, such as those of keys and leases. */
export interface Expiries {
  nextExpiryInMs(withinMs: number): number | undefined;
  expireAllDue(): Promise<void>;
}

/** A clock that moves only by `advance`. Its timers count whole milliseconds, as those of the system do. */
export function createStillClock(wallStartMs: number, background: BackgroundTime, expiries: Expiries): MemoryClock {
  const timers = new TimerQueue();
  let nowMs = 0;
  let sequence = 0;
  let advancing: Promise<unknown> = Promise.resolve();

  const runDue = async (): Promise<void> => {
    await expiries.expireAllDue();
    await background.settle();
    for (let timer = timers.takeDue(nowMs); timer !== undefined; timer = timers.takeDue(nowMs)) {
      timer.callback();
      await background.settle();
    }
  };

  const runUntil = async (endMs: number): Promise<void> => {
    do {
      const limitMs = Math.min(endMs, timers.nextDueAtMs);
      nowMs = Math.min(limitMs, nowMs + (expiries.nextExpiryInMs(limitMs - nowMs) ?? Infinity));
      await runDue();
    } while (nowMs < endMs);
  };

  const advance = async (durationMs: number): Promise<void> => {
    const startMs = nowMs;
    const endMs = startMs + durationMs;
    await background.settle();
    do {
      // The background clock catches up in steps that double, so that retries run early, and a year needs only 33
      // steps.
      const fromMs = nowMs;
      await runUntil(Math.min(endMs, nowMs + Math.max(TICK_MS, nowMs - startMs)));
      await background.jump(nowMs - fromMs);
    } while (nowMs < endMs);
  };

  return {
    nowMs: () => nowMs,
    wallMs: () => Math.floor(wallStartMs + nowMs),
    setTimer(delayMs, given) {
      const callback = bindToContext(given);
      if (!(delayMs > 0)) return background.clientClock.setTimer(0, callback);
      sequence += 1;
      const timer = { dueAtMs: nowMs + Math.ceil(delayMs), sequence, callback };
      timers.add(timer);
      return () => timers.remove(timer);
    },
    defer: (callback) => background.clientClock.defer(bindToContext(callback)),
    async advance(durationMs) {
      assertDuration(durationMs);
      const done = advancing.then(() => advance(durationMs));
      // The error goes to this caller through `done`. The next `advance` only has to wait until this one has ended.
      advancing = done.catch(() => undefined);
      await done;
    },
  };
}

export function createRunningClock(wallStartMs: number, background: BackgroundTime, expiries: Expiries): MemoryClock {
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
      await expiries.expireAllDue();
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
