import type { RequestOptions } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { onAbort, sleep, TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import type { CheckedOptions } from "./open-options.ts";

export interface OpeningOptions extends Pick<CheckedOptions, "deadlineMs" | "signal" | "onWaiting" | "logger"> {
  readonly clock: Clock;
  /** Aborts when the node has failed. */
  readonly failure: AbortSignal;
  /**
   * Called once with what `open` waits for, if the wait is long and there is neither `onWaiting` nor `logger` to show
   * it.
   */
  readonly warn: (reason: string) => void;
}

/** An application that reads no log is warned when `open` or `close` has waited for this long. */
export const WARNING_MS = 10_000;
const READ_DEADLINE_MS = 2_000;
const READ_RETRY_MS = 100;

/**
 * Tracks the time during which `open` waits for its cluster. It reports the current reason for waiting, and aborts the
 * steps of `open` at the deadline, at the caller's signal, or when the node fails.
 */
export class Opening {
  readonly #options: OpeningOptions;
  readonly #ending = new AbortController();
  readonly #cleanUps: CancelTimer[] = [];
  #reason = "the node is starting";

  constructor(options: OpeningOptions) {
    this.#options = options;
    const { clock, deadlineMs = Infinity, signal, failure } = options;
    if (deadlineMs <= TIMER_MS_MAX) {
      const expire = (): void => this.#ending.abort(this.#timeout(`the cluster was not ready within ${deadlineMs} ms`));
      this.#cleanUps.push(clock.setTimer(deadlineMs, expire));
    }
    if (options.onWaiting === undefined && options.logger === undefined) {
      this.#cleanUps.push(clock.setTimer(WARNING_MS, () => options.warn(this.#reason)));
    }
    this.#endWith(failure);
    if (signal !== undefined) this.#endWith(signal);
  }

  get isEnded(): boolean {
    return this.#ending.signal.aborted;
  }

  /** Throws the reason if `open` has timed out, was aborted, or its node has failed. */
  assertWanted(): void {
    this.#ending.signal.throwIfAborted();
  }

  /** Awaits the work, but rejects as soon as `open` times out, is aborted, or its node fails. */
  wait<Value>(work: () => Promise<Value>): Promise<Value> {
    this.assertWanted();
    const { signal } = this.#ending;
    return new Promise((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason), { once: true });
      work().then(resolve, reject);
    });
  }

  /** Repeats the call after retryable errors and timeouts, until it succeeds or `open` ends. */
  async repeat<Value>(
    call: (options: RequestOptions & { readonly signal: AbortSignal }) => Promise<Value>,
  ): Promise<Value> {
    const { signal } = this.#ending;
    for (;;) {
      try {
        return await call({ signal, deadlineMs: READ_DEADLINE_MS });
      } catch (error) {
        this.assertWanted();
        if (!(error instanceof AspenError) || !(error.retryable || error.code === "timeout")) throw error;
        this.note(`the cluster does not answer a read: ${error.message}`);
        await sleep(this.#options.clock, READ_RETRY_MS, signal);
      }
    }
  }

  end(): void {
    this.#ending.abort();
    for (const cleanUp of this.#cleanUps) cleanUp();
  }

  note(reason: string): void {
    if (this.#ending.signal.aborted || reason === this.#reason) return;
    this.#reason = reason;
    try {
      this.#options.onWaiting?.(reason);
    } catch (error) {
      this.#ending.abort(error);
    }
  }

  #endWith(signal: AbortSignal): void {
    const end = (): void => {
      const cause: unknown = signal.reason;
      this.#ending.abort(cause instanceof AspenError ? cause : this.#timeout("open was aborted", cause));
    };
    this.#cleanUps.push(onAbort(signal, end));
  }

  #timeout(what: string, cause?: unknown): AspenError {
    return new AspenError("timeout", `${what}: ${this.#reason}`, { cause });
  }
}
