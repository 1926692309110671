/** The writer of `pnpm bench soak`. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import { callWhile } from "../harness/callers.ts";
import { hashedKey, SESSION } from "./sessions.ts";
import { StoredKeys } from "./stored-keys.ts";

export interface Flood {
  readonly ttlMs: number;
  readonly callers: number;
}

/** The rate and the failures are those since the last reading. */
export interface Reading {
  readonly perSecond: number;
  readonly failedCount: number;
  /** This includes expired keys that the node has not deleted yet. */
  readonly storedCount: number;
  /** About how many keys were written within the last time to live. */
  readonly livingCount: number;
}

const PREFIX = "tokens/";
const MARK_PERIOD_MS = 100;

/**
 * Puts new keys until the process ends. The writers never pause, because the deletion would catch up meanwhile.
 * @returns a function that takes a reading
 */
export function startFlood(aspen: AspenClient, { ttlMs, callers }: Flood): () => Promise<Reading> {
  const stored = StoredKeys.of(aspen, PREFIX);
  let [putCount, failedCount] = [0, 0];
  let last = { atMs: performance.now(), putCount: 0 };
  let marks = [last];
  const markNow = () => ({ atMs: performance.now(), putCount });
  setInterval(() => {
    marks = [...marks.filter(({ atMs }) => atMs > performance.now() - ttlMs), markNow()];
  }, MARK_PERIOD_MS);
  const put = (position: number) =>
    aspen.put(hashedKey(PREFIX, position), SESSION, { ttlMs }).then(
      () => (putCount += 1),
      // The pause lets timers and the calls of the parent process run if the puts fail at once.
      () => sleep(MARK_PERIOD_MS, (failedCount += 1)),
    );
  void callWhile(callers, () => process.connected, put);
  return async () => {
    const now = markNow();
    const perSecond = (1_000 * (now.putCount - last.putCount)) / (now.atMs - last.atMs);
    const figures = { perSecond, failedCount, livingCount: now.putCount - (marks[0]?.putCount ?? 0) };
    [last, failedCount] = [now, 0];
    return { ...figures, storedCount: await (await stored).count() };
  };
}
