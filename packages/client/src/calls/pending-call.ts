/**
 * One call of an application, from its start to its end. A call ends once: with its response, at its deadline, when its
 * caller aborts it, or when the client is closed. It releases everything that it holds at that moment, even if an
 * attempt is still pending.
 */
import type { CallOptions } from "@aspenjs/kv";
import type { Repeatability } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type ErrorCode } from "@aspenjs/runtime";
import { abandonedError, assert, onAbort } from "@aspenjs/runtime/internal";
import type { SharedCall } from "../connections/connection-gate.ts";
import type { Candidates } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";
import type { Slot } from "./admission.ts";
import { namesMissingVoters, RetryPolicy } from "./retry-policy.ts";

/** Errors that mean that the cluster has no leader at the moment. */
const LEADERLESS: ReadonlySet<ErrorCode> = new Set(["unavailable", "not_leader", "shutting_down"]);

export interface PendingCallOptions<Result> {
  readonly clock: Clock;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly repeatability: Repeatability;
  readonly candidates: Candidates;
  readonly slot: Slot;
  /**
   * Returns why no node can answer at the moment, if that is known. The reason is added to the call's timeout error.
   */
  readonly obstacle: (() => AspenError | undefined) | undefined;
  readonly resolve: (response: Result) => void;
  readonly reject: (error: unknown) => void;
}

/** Returns the validated deadline of a call, or the default. @throws AspenError `invalid_request` */
export function deadlineOf(options: CallOptions | undefined, deadlineMsDefault: number): number {
  const deadlineMs = options?.deadlineMs ?? deadlineMsDefault;
  if (deadlineMs > 0 && deadlineMs <= limits.deadlineMsMax) return Math.ceil(deadlineMs);
  throw new AspenError("invalid_request", `a deadline is more than 0 and at most ${limits.deadlineMsMax} ms`, {
    // The value is converted to a number, because a JavaScript caller could pass any text, and a secret must not reach
    // the error.
    details: { deadlineMs: Number(deadlineMs), max: limits.deadlineMsMax },
  });
}

/** Returns the end of a timeout's message: how the last attempt ended, and why a node rejected an earlier attempt. */
export function reasonText(lastError: AspenError | undefined, lastRefusal: AspenError | undefined): string {
  if (namesMissingVoters(lastRefusal) && lastError?.code === "unavailable") return `; ${lastRefusal?.message}`;
  const last = lastError === undefined ? "" : `; the last attempt ended with ${lastError.code}: ${lastError.message}`;
  if (lastRefusal === undefined || lastRefusal === lastError) return last;
  return `${last}; a node had refused with ${lastRefusal.code}: ${lastRefusal.message}`;
}

export class PendingCall<Result = never> {
  readonly policy: RetryPolicy;
  readonly signal: AbortSignal | undefined;
  readonly candidates: Candidates;
  readonly slot: Slot;
  /** Work that this call waits for before it can be sent. Its last error explains a timeout of this call. */
  blockedBy: SharedCall | undefined;
  /** Runs when the call ends, before its promise settles. */
  onEnd: (() => void) | undefined;
  /** Whether the values that a read returns may be views into the response buffer, instead of copies. */
  sharesBytes = false;
  expiresAtMs: number;
  readonly #options: PendingCallOptions<Result>;
  readonly #stopListening: (() => void) | undefined;
  #cancelWait: CancelTimer | undefined;
  #end: AspenError | "completed" | undefined;
  #release: () => void;

  constructor(options: PendingCallOptions<Result>, release: () => void) {
    const { clock, deadlineMs, signal } = options;
    this.#options = options;
    this.#release = release;
    this.policy = new RetryPolicy(options.repeatability);
    this.signal = signal;
    this.slot = options.slot;
    this.candidates = options.candidates;
    this.expiresAtMs = clock.nowMs() + deadlineMs;
    // `onAbort` shares one listener, because adding each of thousands to one signal takes quadratic time.
    this.#stopListening =
      signal && onAbort(signal, () => this.fail(abandonedError(signal, { outcome: this.#outcome() })));
  }

  get isEnded(): boolean {
    return this.#end !== undefined;
  }

  get hasFailed(): boolean {
    return this.#end instanceof AspenError;
  }

  /** The time until the deadline, at least one millisecond. Ends the call when the deadline has passed. */
  remainingMs(): number {
    const remainingMs = this.expiresAtMs - this.#options.clock.nowMs();
    if (remainingMs <= 0) this.expire();
    this.assertPending();
    // Fractions of milliseconds can round up to more than the deadline, and a node rejects more than the longest one.
    return Math.min(this.#options.deadlineMs, Math.ceil(remainingMs));
  }

  /** Ends the call if its deadline has passed, without waiting for the deadline's timer. Throws if the call has ended. */
  assertBeforeDeadline(): void {
    if (this.expiresAtMs <= this.#options.clock.nowMs()) this.expire();
    this.assertPending();
  }

  /**
   * Throws if the call has ended, to stop further work on it. The application never sees this error, because the call's
   * promise has already settled.
   */
  assertPending(): void {
    if (this.#end === undefined) return;
    throw this.#end === "completed" ? new AspenError("internal", "the call has been answered") : this.#end;
  }

  /**
   * Stops watching the deadline and the signal, and leaves both to the sub-requests of this call. Only a sub-request
   * can report whether it took effect.
   * @returns how many milliseconds of the deadline are used up
   */
  handOver(): number {
    const waitedMs = this.#options.deadlineMs - this.remainingMs();
    this.expiresAtMs = Infinity;
    this.#stopListening?.();
    return waitedMs;
  }

  /** Resolves the call with its result, unless it has ended before. */
  complete(response: Result): void {
    if (this.#finish("completed")) this.#options.resolve(response);
  }

  /** Ends the call when the promise settles, unless it has ended before. */
  endWith(result: Promise<Result>): void {
    result.then(
      (response) => this.complete(response),
      (error: unknown) => this.fail(error),
    );
  }

  /** Ends the call with an error. An error that is not an `AspenError` is a bug, and reaches the caller unchanged. */
  fail(error: unknown): void {
    const end = error instanceof AspenError ? error : new AspenError("internal", "the client failed", { cause: error });
    if (this.#finish(end)) this.#options.reject(error);
  }

  /** Fails the call because its deadline has passed, unless it has already ended. */
  expire(): void {
    if (!this.isEnded) this.fail(this.#timeoutError());
  }

  /** Fails the call because the client is closed. */
  shutDown(): void {
    this.fail(new AspenError("shutting_down", "the client was closed", { details: { outcome: this.#outcome() } }));
  }

  /** Fails the call with this error, and says in it whether the call may have taken effect. */
  interrupt({ code, message, retryable, details }: AspenError): void {
    this.fail(new AspenError(code, message, { retryable, details: { ...details, outcome: this.#outcome() } }));
  }

  /** Resolves after the delay. Never resolves when the call ends before. */
  wait(delayMs: number, timers: Pick<Clock, "setTimer"> = this.#options.clock): Promise<void> {
    assert(this.#cancelWait === undefined, "a call waits for one timer at a time");
    return new Promise((resolve) => {
      this.#cancelWait = timers.setTimer(delayMs, () => {
        this.#cancelWait = undefined;
        resolve();
      });
    });
  }

  /** The value of the promise, or `undefined` when it takes longer than the delay. */
  async waitAtMost<Value>(delayMs: number, promise: Promise<Value>): Promise<Value | undefined> {
    const first = await Promise.race([promise, this.wait(delayMs)]);
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    return first ?? undefined;
  }

  #finish(end: AspenError | "completed"): boolean {
    if (this.#end !== undefined) return false;
    this.#end = end;
    this.#cancelWait?.();
    this.#stopListening?.();
    this.onEnd?.();
    this.#release();
    return true;
  }

  #timeoutError(): AspenError {
    const { deadlineMs } = this.#options;
    const lastError = this.policy.lastError ?? this.blockedBy?.lastError();
    const lastRefusal = this.policy.lastRefusal ?? this.blockedBy?.lastRefusal();
    const obstacle = this.#options.obstacle?.();
    const reason = obstacle === undefined ? reasonText(lastError, lastRefusal) : `; ${obstacle.message}`;
    // When nodes answered that there is no leader, `unavailable` says more than `timeout`.
    const code = lastError !== undefined && LEADERLESS.has(lastError.code) ? "unavailable" : "timeout";
    return new AspenError(code, `the deadline of ${deadlineMs} ms passed${reason}`, {
      details: { ...obstacle?.details, deadlineMs, outcome: this.#outcome() },
      cause: lastError,
    });
  }

  /** A call that was never sent had no effect. For other calls without a response, the outcome is unknown. */
  #outcome(): "unknown" | "not_applied" {
    return this.policy.mayHaveTakenEffect ? "unknown" : "not_applied";
  }
}

/** Exposes the errors of the given calls, so that a call that times out while waiting for them can say why. */
export function sharedCallOf(calls: readonly PendingCall[]): SharedCall {
  return {
    lastError: () => calls.find(({ policy }) => policy.lastError !== undefined)?.policy.lastError,
    lastRefusal: () => calls.find(({ policy }) => policy.lastRefusal !== undefined)?.policy.lastRefusal,
  };
}
