/** The parts of the system clock that differ between platforms, in a page or a worker. */
import type { CancelTimer } from "../../ports/clock.ts";

/**
 * The smallest jump of the wall clock that counts as a sleep of the device. Smaller ones come from the coarse rounding
 * of browsers.
 */
const SLEEP_MS_MIN = 250;

let lastOriginMs = Number.POSITIVE_INFINITY;
let sleptMs = 0;

/**
 * Returns monotonic time that includes sleep. `performance.now()` stands still while most devices sleep, but
 * connections and deadlines expire on the server meanwhile. So forward jumps of the wall clock are added. If a user
 * merely sets the clock ahead, deadlines end early.
 */
export function nowMs(): number {
  const awakeMs = performance.now();
  const originMs = Date.now() - awakeMs;
  if (originMs - lastOriginMs >= SLEEP_MS_MIN) sleptMs += originMs - lastOriginMs;
  lastOriginMs = originMs;
  return awakeMs + sleptMs;
}

/**
 * Sets a timer whose callback runs in a separate task, so that timers that it sets do not count as chained. In a hidden
 * tab, Chromium runs chained timers only once a minute, which is too rare to keep a lease alive, and other timers once
 * a second.
 */
export function setTimer(delayMs: number, callback: () => void): CancelTimer {
  let isCancelled = false;
  const runUnlessCancelled = (): void => {
    if (!isCancelled) callback();
  };
  const timer = setTimeout(() => defer(runUnlessCancelled), delayMs);
  return () => {
    isCancelled = true;
    clearTimeout(timer);
  };
}

const deferred: (() => void)[] = [];
let channel: InstanceType<typeof MessageChannel> | undefined;

/**
 * Runs the callback in a later task by posting a message, which unlike a timer has no minimum delay and is not
 * throttled in a hidden tab.
 */
export function defer(callback: () => void): void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.addEventListener("message", () => deferred.shift()?.());
    channel.port1.start();
  }
  deferred.push(callback);
  channel.port2.postMessage(undefined);
}
