// The only file of the views that uses the platform. It keeps to the globals that browsers have too.
import type { Clock, Random } from "@aspenjs/runtime";
import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";

const RANDOM_BYTES_PER_CALL = 65_536;

export const PLATFORM_CLOCK: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  setTimer: (delayMs, callback) => {
    const timer = setTimeout(callback, Math.min(TIMER_MS_MAX, Math.ceil(delayMs)));
    return () => clearTimeout(timer);
  },
  defer: (callback) => {
    setTimeout(callback, 0);
  },
  soon: (callback) => queueMicrotask(callback),
};

/** A clock whose timers do not keep a Node.js process running. It is for retries that may never succeed. */
export const BACKGROUND_CLOCK: Pick<Clock, "setTimer"> = {
  setTimer: (delayMs, callback) => {
    const timer = setTimeout(callback, Math.min(TIMER_MS_MAX, Math.ceil(delayMs)));
    // In a browser, a timer is a number and has no `unref`.
    if (typeof timer === "object") timer.unref();
    return () => clearTimeout(timer);
  },
};

export const PLATFORM_RANDOM: Random = {
  below: (bound) => {
    // Reducing 64 random bits modulo a bound of at most 32 bits leaves a bias that is too small to measure.
    const [drawn = 0n] = crypto.getRandomValues(new BigUint64Array(1));
    return Number(drawn % BigInt(bound));
  },
  bytes: (byteLength) => {
    const bytes = new Uint8Array(byteLength);
    for (let start = 0; start < byteLength; start += RANDOM_BYTES_PER_CALL) {
      crypto.getRandomValues(bytes.subarray(start, start + RANDOM_BYTES_PER_CALL));
    }
    return bytes;
  },
};

/** Prints a warning for an error that cannot be thrown, because no caller is waiting for it. */
export function warn(error: Error): void {
  globalThis.console.warn(`aspen: ${error.message}`);
}
