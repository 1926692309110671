export interface Line {
  readonly kind: "line";
  /** The number of the line, counted from 1. */
  readonly number: number;
  /** The content of the line, without the line feed. */
  readonly bytes: Uint8Array;
  /** The offset in the source at which the line ends, after its line feed. */
  readonly endOffset: number;
}

/** A line that exceeds the limit. It is the last item of the sequence. */
export interface OverlongLine {
  readonly kind: "overlong";
  readonly number: number;
}

const LINE_FEED = 0x0a;

/**
 * Splits a stream into lines, keeping at most one line and one chunk in memory. A last line without a line feed counts;
 * empty text after the last line feed does not.
 */
export async function* readLines(
  chunks: AsyncIterable<Uint8Array>,
  lineBytesMax: number,
): AsyncGenerator<Line | OverlongLine, void, void> {
  let pending: Uint8Array[] = [];
  let pendingBytes = 0;
  let number = 1;
  let endOffset = 0;
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf(LINE_FEED); end !== -1; end = chunk.indexOf(LINE_FEED, start)) {
      const tail = chunk.subarray(start, end);
      if (pendingBytes + tail.byteLength > lineBytesMax) return yield { kind: "overlong", number };
      const bytes = pendingBytes === 0 ? tail : Buffer.concat([...pending, tail]);
      endOffset += bytes.byteLength + 1;
      yield { kind: "line", number, bytes, endOffset };
      pending = [];
      pendingBytes = 0;
      number += 1;
      start = end + 1;
    }
    const rest = chunk.subarray(start);
    pendingBytes += rest.byteLength;
    if (pendingBytes > lineBytesMax) return yield { kind: "overlong", number };
    if (rest.byteLength > 0) pending.push(rest);
  }
  if (pendingBytes === 0) return;
  yield { kind: "line", number, bytes: Buffer.concat(pending), endOffset: endOffset + pendingBytes };
}

/** Yields items until the signal is aborted, without waiting for the next item then. */
export async function* untilAborted<Item>(
  items: AsyncIterable<Item>,
  signal: AbortSignal,
): AsyncGenerator<Item, void, void> {
  if (signal.aborted) return;
  let stopWaiting = (): void => {};
  const onAbort = (): void => stopWaiting();
  signal.addEventListener("abort", onAbort, { once: true });
  const iterator = items[Symbol.asyncIterator]();
  try {
    while (!signal.aborted) {
      // Each item gets a new promise, because `Promise.race` with one long-lived promise for the abort would keep every
      // item in memory until that promise settles.
      const next = await new Promise<IteratorResult<Item, unknown> | undefined>((resolve, reject) => {
        stopWaiting = () => resolve(undefined);
        iterator.next().then(resolve, reject);
      });
      if (next === undefined || next.done === true) return;
      yield next.value;
    }
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
