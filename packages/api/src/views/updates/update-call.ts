import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { abandonedError } from "@aspenjs/runtime/internal";
import type { CallOptions } from "../../call-options.ts";
import type { KeyValueStore } from "../../key-value-store.ts";
import type { LeaseBinding } from "../../leases/lease.ts";

/** The bytes of a key; `undefined` if it does not exist. */
export type State = Uint8Array | undefined;

/** What a callback made of one state. It counts only when that state turns out to have been the key's. */
export type Step =
  | { readonly kind: "changed"; readonly bytes: Uint8Array; readonly settle: () => void }
  | { readonly kind: "unchanged"; readonly settle: () => void };

export interface UpdateCallOptions extends CallOptions {
  readonly store: KeyValueStore;
  readonly key: string;
  readonly lifetime: LeaseBinding;
  readonly clock: Clock;
  /** Runs the callback. Never throws or rejects. */
  readonly apply: (state: State) => Step | Promise<Step>;
  /** Runs a function in the asynchronous context of the caller. */
  readonly inContext: <Result>(run: () => Result) => Result;
  readonly reject: (error: unknown) => void;
}

/** One call of `update`. It ends once: with its step, with an error, at its deadline or by its signal. */
export class UpdateCall {
  readonly options: UpdateCallOptions;
  readonly expiresAtMs: number | undefined;
  /** How often the key changed between the read and the write. */
  conflictCount = 0;
  /** It is written without other calls, so that a refusal of its value is its own. */
  isAlone = false;
  /** A write with its change is on the way. */
  isSent = false;
  /** The step of a slow callback, which the others did not wait for. */
  late: { readonly state: State; readonly step: Step } | undefined;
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
