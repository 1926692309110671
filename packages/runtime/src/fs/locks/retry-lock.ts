import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 100;

/**
 * Calls `take` until it returns a lock, because the process that holds the lock may be about to exit.
 * @returns `undefined` if the lock is still held after `timeoutMs`
 */
export async function retryLock<Lock>(
  timeoutMs: number,
  take: () => Promise<Lock | undefined> | Lock | undefined,
): Promise<Lock | undefined> {
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    const lock = await take();
    if (lock !== undefined || waitedMs >= timeoutMs) return lock;
    await sleep(PAUSE_MS);
  }
}
