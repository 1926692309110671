/** The parts of the system clock that differ between platforms, in a page or a worker. */
import type { CancelTimer } from "../../ports/clock.ts";

/** Smaller differences between the two clocks are their rounding, which browsers make coarse on purpose. */
const SLEEP_MS_MIN = 250;

let lastOriginMs = Number.POSITIVE_INFINITY;
let sleptMs = 0;

/**
 * `performance.now()` stands still while most devices sleep, but connections and deadlines end at the other side meanwhile.
 * So the time by which the wall clock jumps ahead counts too. If a user has only set that clock, they end early here.
 */
export function nowMs(): number {
  const awakeMs = performance.now();
  const originMs = Date.now() - awakeMs;
  if (originMs - lastOriginMs >= SLEEP_MS_MIN) sleptMs += originMs - lastOriginMs;
  lastOriginMs = originMs;
  return awakeMs + sleptMs;
}

/**
 * The callback runs in a task of its own. In a hidden tab, Chromium runs a chain of timers that set each other only once
 * a minute, which is too rare to keep a lease alive, and other timers once a second.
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

/** Unlike a timer, a message has no minimum delay, and is not slowed down in a hidden tab. */
export function defer(callback: () => void): void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.addEventListener("message", () => deferred.shift()?.());
    channel.port1.start();
  }
  deferred.push(callback);
  channel.port2.postMessage(undefined);
}
