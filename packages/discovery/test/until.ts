import { vi } from "vitest";

/** A limit for what hangs, just below that of the tests, so that a failure shows which wait it was. */
const TIMEOUT_MS = 110_000;

/** Waits for a condition that has no event. A check begins only after the one before it has ended. */
export function until(isTrue: () => boolean | Promise<boolean>, intervalMs = 50): Promise<unknown> {
  return vi.waitUntil(isTrue, { timeout: TIMEOUT_MS, interval: intervalMs });
}

export function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    () => false,
  );
}
