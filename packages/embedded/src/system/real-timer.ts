// `setTimeout` is captured when the package is imported, which is usually before a test installs fake timers.
const realSetTimeout = setTimeout;

/** Starts a timer that fake timers do not affect, and that does not keep the process alive. */
export function startRealTimer(delayMs: number, callback: () => void): void {
  const timer = realSetTimeout(callback, delayMs);
  // In a test environment that imitates a browser, a timer is a number, and has no `unref`.
  if (typeof timer === "object") timer.unref();
}

export type StartRealTimer = typeof startRealTimer;
