import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 100;

/** Tries again for `patienceMs` while `take` returns `undefined`, because an earlier owner may be about to end. */
export async function withPatience<Lock>(
  patienceMs: number,
  take: () => Promise<Lock | undefined> | Lock | undefined,
): Promise<Lock | undefined> {
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    const lock = await take();
    if (lock !== undefined || waitedMs >= patienceMs) return lock;
    await sleep(PAUSE_MS);
  }
}
