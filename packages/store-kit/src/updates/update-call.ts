import type { CallOptions, KeyValueStore, LeaseBinding } from "@aspenjs/kv";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { abandonedError } from "@aspenjs/runtime/internal";

/** The bytes of a key; `undefined` if it does not exist. */
export type State = Uint8Array | undefined;

/**
 * The result of running an update's callback on one value. `settle` ends the call with that result, and may be called
 * only after the value is confirmed to have been the key's.
 */
export type Outcome =
  | { readonly kind: "changed"; readonly bytes: Uint8Array; readonly settle: () => void }
  | { readonly kind: "unchanged"; readonly settle: () => void };

export interface UpdateCallOptions extends CallOptions {
  readonly store: KeyValueStore;
  readonly key: string;
  /**
   * `touch` may run an update internally. It passes these options for the update's requests, which would otherwise
   * wait for the end of that same `touch`.
   */
  readonly subOptions?: CallOptions | undefined;
  readonly lifetime: LeaseBinding;
  readonly clock: Clock;
  /** Runs the callback. Never throws or rejects. */
  readonly apply: (state: State) => Outcome | Promise<Outcome>;
  /** Runs a function in the asynchronous context of the caller. */
  readonly inContext: <Result>(run: () => Result) => Result;
  readonly reject: (error: unknown) => void;
}

/** One call of `update`. It ends exactly once: with its result, with an error, at its deadline or by its signal. */
export class UpdateCall {
  readonly options: UpdateCallOptions;
  readonly expiresAtMs: number | undefined;
  /** How often the key changed between the read and the write. */
  conflictCount = 0;
  /**
   * Whether this call must not share a write with other calls, so that a `value_too_large` error can be attributed to
   * it.
   */
  isAlone = false;
  /** Whether a write with this call's change is in flight, which makes the outcome unknown if the call ends now. */
  isSent = false;
  /** The result of a slow callback that the other calls did not wait for, with the value that it was computed from. */
  late: { readonly state: State; readonly outcome: Outcome } | undefined;
  onEnd: (() => void) | undefined;
  readonly #cancelDeadline: CancelTimer | undefined;
  #isEnded = false;

  constructor(options: UpdateCallOptions) {
    const { clock, deadlineMs, signal } = options;
    this.options = options;
    this.expiresAtMs = deadlineMs === undefined ? undefined : clock.nowMs() + deadlineMs;
    this.#cancelDeadline =
      deadlineMs === undefined ? undefined : clock.setTimer(deadlineMs, () => this.#expire(deadlineMs));
    if (signal?.aborted === true) this.#onAbort();
    else signal?.addEventListener("abort", this.#onAbort);
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  end(settle: () => void): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#cancelDeadline?.();
    this.options.signal?.removeEventListener("abort", this.#onAbort);
    settle();
    this.onEnd?.();
  }

  fail(error: unknown): void {
    this.end(() => this.options.reject(error));
  }

  readonly #onAbort = (): void => {
    const { signal } = this.options;
    if (signal !== undefined) this.fail(abandonedError(signal, { outcome: this.#outcome() }));
  };

  #expire(deadlineMs: number): void {
    const details = { deadlineMs, conflictCount: this.conflictCount, outcome: this.#outcome() };
    this.fail(new AspenError("timeout", `the update did not end within ${deadlineMs} ms`, { details }));
  }

  #outcome(): string {
    return this.isSent ? "unknown" : "not_applied";
  }
}
