import { abandonedError } from "@aspenjs/runtime/internal";

/** A signal for the next change, for any number of waiters. */
export class News {
  #next = Promise.withResolvers<void>();
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Take it before looking for changes, so that none is missed. */
  get next(): Promise<void> {
    return this.#next.promise;
  }

  announce(): void {
    this.#next.resolve();
    if (!this.#isOver) this.#next = Promise.withResolvers<void>();
  }

  end(): void {
    this.#isOver = true;
    this.announce();
  }
}

/** @throws AspenError if the signal is aborted first */
export async function waitFor(next: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  if (signal === undefined) return await next;
  if (signal.aborted) throw abandonedError(signal);
  const aborted = Promise.withResolvers<never>();
  const abort = (): void => aborted.reject(abandonedError(signal));
  signal.addEventListener("abort", abort, { once: true });
  try {
    await Promise.race([next, aborted.promise]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
  return undefined;
}
