import { setTimeout as sleep } from "node:timers/promises";

/** More than the layers of a get need. */
const MICROTASKS_MAX = 30;
const ATTEMPTS_MAX = 2_000;

/**
 * A response of another thread is an event. So a read that ends before the event loop can turn is a hit in the cache.
 */
export async function observeRead<Result>(read: Promise<Result>): Promise<{ result: Result; isHit: boolean }> {
  let isSettled = false;
  const settle = (): void => void (isSettled = true);
  read.then(settle, settle);
  for (let count = 0; count < MICROTASKS_MAX; count += 1) await Promise.resolve();
  const isHit = isSettled;
  return { result: await read, isHit };
}

/** Repeats the read until it is a hit. */
export async function untilHit<Result>(read: () => Promise<Result>): Promise<Result> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const { result, isHit } = await observeRead(read());
    if (isHit) return result;
    await sleep(1);
  }
  throw new Error("no read was a hit");
}
