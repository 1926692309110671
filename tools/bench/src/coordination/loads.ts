/** The workloads of the coordination benchmark. Each returns its operations per second. */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { callWhile, inBatches } from "../harness/callers.ts";
import type { JobQueue, Locker } from "./system.ts";

export const BATCH_JOBS = 1_000;
/** A load runs for this share of the duration before it is measured. */
const LEAD_SHARE = 0.25;
const CHECK_MS = 10;

/** Counts operations. The loops of a load run until `isOver`. */
class Tally {
  count = 0;
  isOver = false;

  /** @param countMax the load ends early when it has made this many operations */
  async rate(durationMs: number, countMax = Infinity): Promise<number> {
    await this.#wait(durationMs * LEAD_SHARE, countMax * LEAD_SHARE);
    const startMs = performance.now();
    const startCount = this.count;
    await this.#wait(durationMs, countMax);
    this.isOver = true;
    return ((this.count - startCount) * 1_000) / (performance.now() - startMs);
  }

  async #wait(durationMs: number, countMax: number): Promise<void> {
    const endMs = performance.now() + durationMs;
    while (performance.now() < endMs && this.count < countMax) await sleep(CHECK_MS);
  }
}

/**
 * Runs the callers in a closed loop, and returns the rate per second.
 * @param operation adds what it has done to the tally
 */
async function rateOf(
  callers: number,
  durationMs: number,
  operation: (tally: Tally, caller: number) => Promise<unknown>,
): Promise<number> {
  const tally = new Tally();
  const calling = callWhile(
    callers,
    () => !tally.isOver,
    (_, caller) => operation(tally, caller),
  );
  const [rate] = await Promise.all([tally.rate(durationMs), calling]);
  return rate;
}

export function call(
  operation: () => Promise<unknown>,
  callers: number,
  durationMs: number,
  weight = 1,
): Promise<number> {
  return rateOf(callers, durationMs, (tally) => operation().then(() => (tally.count += weight)));
}

export function fill(queue: JobQueue, jobCount: number, delayMs?: number): Promise<void> {
  return inBatches({ count: jobCount, size: BATCH_JOBS, callers: 4 }, ({ length }) => queue.addMany(length, delayMs));
}

/** @param jobCount how many jobs the queue has at least */
export async function work(
  queue: JobQueue,
  jobCount: number,
  concurrency: number,
  durationMs: number,
): Promise<number> {
  const tally = new Tally();
  const stop = await queue.work(concurrency, () => void (tally.count += 1));
  const rate = await tally.rate(durationMs, jobCount * 0.9);
  await stop();
  return rate;
}

export function lockAndUnlock(lockers: readonly Locker[], name: string, durationMs: number): Promise<number> {
  return rateOf(lockers.length, durationMs, async (tally, caller) => {
    const unlock = await (lockers[caller] as Locker)(`${name}-${caller}`);
    await unlock();
    tally.count += 1;
  });
}

/** Measures how often one lock changes hands. It does not count if the same caller gets the lock again. */
export function handOver(lockers: readonly Locker[], name: string, durationMs: number): Promise<number> {
  let holder: number | undefined;
  let lastHolder: number | undefined;
  return rateOf(lockers.length, durationMs, async (tally, caller) => {
    const unlock = await (lockers[caller] as Locker)(name);
    if (holder !== undefined) throw new Error(`callers ${holder} and ${caller} hold the lock together`);
    const count = caller === lastHolder ? 0 : 1;
    holder = lastHolder = caller;
    await nextTurn();
    holder = undefined;
    await unlock();
    tally.count += count;
  });
}
