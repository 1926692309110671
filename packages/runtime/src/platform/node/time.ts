/** The parts of the system clock that differ between platforms, on Node.js, Bun and Deno. */
import type { CancelTimer } from "../../ports/clock.ts";

export const nowMs = (): number => performance.now();

export function setTimer(delayMs: number, callback: () => void): CancelTimer {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
}

export function defer(callback: () => void): void {
  setImmediate(callback);
}
