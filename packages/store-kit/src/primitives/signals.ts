import { AspenError, type Clock } from "@aspenjs/runtime";
import { abandonedError, onAbort, waitAtMost } from "@aspenjs/runtime/internal";

/** The options of every call that waits. */
export interface WaitOptions {
  /**
   * The call fails with `timeout` when it has waited so long, at most an hour. In an outage it may fail sooner, because
   * each of its requests has the client's default deadline.
   */
  readonly deadlineMs?: number;
  /** Ends the call. It then rejects with `timeout`, whose `cause` is the signal's reason. */
  readonly signal?: AbortSignal;
}

/**
 * The default reason of `AnySignal.abort`, which no caller sees. It is shared, because each new error costs a stack
 * trace.
 */
const NOT_NEEDED = new AspenError("timeout", "the call is no longer needed", { retryable: false });

/** A signal that aborts with the first of several others. Its reason is always an `AspenError`. */
export class AnySignal {
  readonly #controller = new AbortController();
  readonly #removers: readonly (() => void)[];

  constructor(...signals: readonly (AbortSignal | undefined)[]) {
    this.#removers = signals.flatMap((signal) =>
      signal === undefined ? [] : onAbort(signal, () => this.#controller.abort(abandonedError(signal))),
    );
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(reason: AspenError = NOT_NEEDED): void {
    this.#controller.abort(reason);
    this.detach();
  }

  /** Stops listening to the other signals. They usually live longer, and would otherwise collect listeners. */
  detach(): void {
    for (const remove of this.#removers) remove();
  }
}

/** Resolves when the promise has settled in either way, or after this time. */
export async function settledWithin(clock: Clock, timeoutMs: number, promise: Promise<unknown>): Promise<void> {
  await waitAtMost(clock, timeoutMs, Promise.allSettled([promise]));
}
