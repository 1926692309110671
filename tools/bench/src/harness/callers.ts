/** Concurrent callers in a closed loop: each caller starts its next call when its last call has completed. */

export function repeat<Item>(count: number, make: (position: number) => Item): Item[] {
  return Array.from({ length: count }, (_, position) => make(position));
}

export function inParallel<Result>(count: number, task: (position: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(repeat(count, task));
}

/**
 * Repeats the call while `isWanted` returns true, and returns the number of calls. The first failure rejects. Both
 * functions get the number of calls that were started before, which is 0 for the first call.
 */
export async function callWhile(
  callers: number,
  isWanted: (position: number) => boolean,
  call: (position: number, caller: number) => Promise<unknown>,
): Promise<number> {
  let count = 0;
  await inParallel(callers, async (caller) => {
    while (isWanted(count)) await call(count++, caller);
  });
  return count;
}

/** Makes the call once for each number from 0 to `count - 1`. */
export async function callTimes(
  callers: number,
  count: number,
  call: (position: number) => Promise<unknown>,
): Promise<void> {
  await callWhile(callers, (position) => position < count, call);
}

/** Repeats the call for a time. The count and the rate include the calls that are in flight when the time is over. */
export async function callFor(
  callers: number,
  durationMs: number,
  call: (position: number, caller: number) => Promise<unknown>,
): Promise<{ count: number; perSecond: number }> {
  const startMs = performance.now();
  const count = await callWhile(callers, () => performance.now() < startMs + durationMs, call);
  return { count, perSecond: (1_000 * count) / (performance.now() - startMs) };
}

/** Passes the numbers from 0 to `count - 1` to `send` in batches. */
export function inBatches(
  { count, size, callers = 1 }: { readonly count: number; readonly size: number; readonly callers?: number },
  send: (positions: readonly number[]) => Promise<unknown>,
): Promise<void> {
  return callTimes(callers, Math.ceil(count / size), (batch) =>
    send(repeat(Math.min(size, count - batch * size), (offset) => batch * size + offset)),
  );
}

/** Returns how many milliseconds the task takes. */
export async function latencyMsOf(task: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await task();
  return performance.now() - startMs;
}
