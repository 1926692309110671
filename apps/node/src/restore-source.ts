/** Reads the bytes that `aspen-node restore` restores, and logs how far it has come. */
import { AspenError, type Logger } from "@aspenjs/runtime";
import { open, systemErrorCode } from "@aspenjs/runtime/internal/fs";

const PROGRESS_MS = 2_000;
const READ_BYTES = 1_048_576;

/** Yields the chunks of the source, but throws as soon as the signal aborts, even while it waits for a pipe. */
export async function* interruptible(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const chunks = source[Symbol.asyncIterator]();
  for (;;) {
    signal.throwIfAborted();
    const next = Promise.withResolvers<IteratorResult<Uint8Array>>();
    const onAbort = (): void => next.reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    chunks.next().then(next.resolve, next.reject);
    const result = await next.promise.finally(() => signal.removeEventListener("abort", onAbort));
    if (result.done === true) return;
    yield result.value;
  }
}

export async function openSource(file: string, logger: Logger): Promise<AsyncIterable<Uint8Array>> {
  if (file === "-") return process.stdin;
  try {
    const handle = await open(file);
    const { size } = await handle.stat();
    return withProgress(handle.createReadStream({ highWaterMark: READ_BYTES }), size, logger);
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === "ENOENT") throw new AspenError("not_found", `there is no backup ${file}`);
    if (code === "EACCES") throw new AspenError("forbidden", `this user may not read ${file}`);
    throw error;
  }
}

export async function* withProgress(
  source: AsyncIterable<Uint8Array>,
  bytesTotal: number,
  logger: Logger,
): AsyncGenerator<Uint8Array, void> {
  const startMs = performance.now();
  let shownMs = startMs;
  let doneBytes = 0;
  for await (const chunk of source) {
    yield chunk;
    doneBytes += chunk.byteLength;
    const nowMs = performance.now();
    if (nowMs - shownMs < PROGRESS_MS) continue;
    shownMs = nowMs;
    const bytesPerSecond = (doneBytes * 1_000) / (nowMs - startMs);
    logger.log("info", "restoring", {
      percent: Math.floor((doneBytes * 100) / bytesTotal),
      megabytesPerSecond: Math.round(bytesPerSecond / 100_000) / 10,
      secondsLeft: Math.ceil((bytesTotal - doneBytes) / bytesPerSecond),
    });
  }
}

/** Returns a function that logs the share of the work every few seconds. It counts twice: for keys, then for documents. */
export function progressOfChanges(logger: Logger): (done: number, total: number) => void {
  let shownMs = -Infinity;
  return (done, total) => {
    if (performance.now() - shownMs < PROGRESS_MS) return;
    shownMs = performance.now();
    logger.log("info", "applying the changes after the backup", { percent: Math.floor((done * 100) / total) });
  };
}
