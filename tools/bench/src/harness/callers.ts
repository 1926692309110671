export function repeat<Item>(count: number, make: (position: number) => Item): Item[] {
  return Array.from({ length: count }, (_, position) => make(position));
}

export function inParallel<Result>(count: number, task: (position: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(repeat(count, task));
}

/**
 * Passes the numbers from 0 to `count - 1` to `send` in batches. Each of the concurrent callers takes the next batch
 * when its last one is done.
 */
export async function inBatches(
  { count, size, callers = 1 }: { readonly count: number; readonly size: number; readonly callers?: number },
  send: (positions: readonly number[]) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  await inParallel(callers, async () => {
    while (next < count) await send(repeat(Math.min(size, count - next), () => next++));
  });
}
