import { randomBytes, randomInt } from "node:crypto";
import type { Clock } from "../ports/clock.ts";
import type { Random } from "../ports/random.ts";

const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * The time of this machine. `defer` runs after all the input of the current turn of the event loop (`setImmediate`).
 */
export function createSystemClock(): Clock {
  return {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    setTimer: (delayMs, callback) => {
      const timer = setTimeout(callback, Math.min(TIMER_MS_MAX, Math.ceil(delayMs)));
      return () => clearTimeout(timer);
    },
    defer: (callback) => {
      setImmediate(callback);
    },
    soon: (callback) => queueMicrotask(callback),
  };
}

/** Cryptographically secure random numbers. */
export function createSystemRandom(): Random {
  return {
    below: (bound) => randomInt(bound),
    bytes: (byteLength) => new Uint8Array(randomBytes(byteLength)),
  };
}
