import { randomBelow, randomBytes } from "#platform/crypto";
import { defer, nowMs, setTimer } from "#platform/time";
import type { Clock } from "../ports/clock.ts";
import type { Random } from "../ports/random.ts";
import { SYSTEM_RANDOMS } from "../process.ts";
import { TIMER_MS_MAX } from "../timers/waiting.ts";

/**
 * The time of this machine. `defer` runs after all the input of the current turn of the event loop. In a browser,
 * `nowMs` includes the time that the device slept.
 */
export function createSystemClock(): Clock {
  return {
    nowMs,
    wallMs: () => Date.now(),
    setTimer: (delayMs, callback) => setTimer(Math.min(TIMER_MS_MAX, Math.ceil(delayMs)), callback),
    defer,
    soon: (callback) => queueMicrotask(callback),
  };
}

/** Cryptographically secure random numbers. */
export function createSystemRandom(): Random {
  const random = { below: randomBelow, bytes: randomBytes };
  SYSTEM_RANDOMS.add(random);
  return random;
}
