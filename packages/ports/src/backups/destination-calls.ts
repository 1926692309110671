/** The parts of the contract of `BackupDestination` that all implementations share. */
import { AspenError } from "@aspenjs/runtime";
import { onAbort } from "@aspenjs/runtime/internal";

export function isDestinationName(name: string): boolean {
  return /^[a-z0-9.-]+$/.test(name) && name !== "." && name !== "..";
}

/** Refuses a name that could lead out of the destination. @throws AspenError `invalid_request` */
export function assertDestinationName(name: string): void {
  if (isDestinationName(name)) return;
  const rule = 'use only a-z, 0-9, "." and "-"';
  throw new AspenError("invalid_request", `${JSON.stringify(name)} is no name of a file in a destination; ${rule}`);
}

/** Settles as the promise does, or rejects with the signal's own reason, which `unlessAborted` would wrap. */
export function raceSignal<Value>(promise: Promise<Value>, signal: AbortSignal): Promise<Value> {
  return new Promise((resolve, reject) => {
    const remove = onAbort(signal, () => reject(signal.reason as Error));
    promise.finally(remove).then(resolve, reject);
  });
}

/** Yields the chunks of the content. It throws when the signal aborts, even while the content is silent. */
export async function* chunksUntilAborted(
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  signal.throwIfAborted();
  const chunks = content[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await raceSignal(chunks.next(), signal);
      if (next.done === true) return;
      yield next.value;
      signal.throwIfAborted();
    }
  } finally {
    await raceSignal(Promise.resolve(chunks.return?.()), signal);
  }
}
