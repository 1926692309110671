import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";

interface WaitingFetch {
  readonly priority: number;
  readonly start: () => void;
}

/** Runs a bounded number of fetches at a time: those of higher priority first, and equal ones in order. */
export class FetchQueue {
  readonly #waiting: WaitingFetch[] = [];
  #runningCount = 0;

  async run<Result>(priority: number, signal: AbortSignal | undefined, fetch: () => Promise<Result>): Promise<Result> {
    await this.#waitForSlot(priority, signal);
    try {
      return await fetch();
    } finally {
      this.#runningCount -= 1;
      this.#startNext();
    }
  }

  async #waitForSlot(priority: number, signal: AbortSignal | undefined): Promise<void> {
    if (this.#waiting.length >= limits.waitingFetchesMax) {
      throw new AspenError("resource_exhausted", `${limits.waitingFetchesMax} fetches wait already`);
    }
    await new Promise<void>((resolve) => {
      // A cancelled fetch is started at once, so that it notices its signal and fails without waiting in the queue.
      const onAbort = (): void => this.#startNow(fetch);
      const start = (): void => {
        // The listener must be removed, because Node.js never frees a signal of `AbortSignal.any` that has one.
        signal?.removeEventListener("abort", onAbort);
        resolve();
      };
      const fetch: WaitingFetch = { priority, start };
      const position = this.#waiting.findIndex((other) => other.priority < priority);
      this.#waiting.splice(position === -1 ? this.#waiting.length : position, 0, fetch);
      signal?.addEventListener("abort", onAbort);
      this.#startNext();
    });
  }

  #startNext(): void {
    const [next] = this.#waiting;
    if (next !== undefined && this.#runningCount < limits.fetchesMax) this.#startNow(next);
  }

  #startNow(fetch: WaitingFetch): void {
    const position = this.#waiting.indexOf(fetch);
    if (position === -1) return;
    this.#waiting.splice(position, 1);
    this.#runningCount += 1;
    fetch.start();
  }
}
