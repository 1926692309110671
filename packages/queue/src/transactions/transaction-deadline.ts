/**
 * Turns the `deadlineMs` of one `transact` into signals for its waits and requests.
 *
 * Invariants
 * QT9  A deadline that the caller gave also ends requests, but each gets a least time. Otherwise a contended transaction
 *      would often be cut off in its commit, and fail with an unknown outcome instead of `conflict`.
 */
import { AspenError, type Clock } from "@aspenjs/runtime";
import { DeadlinePassed, onAbort } from "@aspenjs/runtime/internal";

const DEADLINE_MS_DEFAULT = 60_000;
/** The least time for a request, unless the whole deadline is shorter. */
const REQUEST_MS_MIN = 1_000;
/** Timers of the platform overflow beyond this delay of 24 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;

type Purpose = "wait" | "read" | "commit";

export class TransactionDeadline {
  readonly durationMs: number;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #isGiven: boolean;
  readonly #endMs: number;
  /** The latest signal for each purpose. Requests that end at the same time share it, and so its timer. */
  readonly #latest: Partial<Record<Purpose, { readonly atMs: number; readonly signal: AbortSignal }>> = {};
  readonly #cleanUps: (() => void)[] = [];
  #error: AspenError | undefined;
  #isEnded = false;

  /** @param signal aborts all signals of this deadline early */
  constructor(clock: Clock, deadlineMs: number | undefined, signal: AbortSignal) {
    this.durationMs = deadlineMs ?? DEADLINE_MS_DEFAULT;
    this.#clock = clock;
    this.#signal = signal;
    this.#isGiven = deadlineMs !== undefined;
    this.#endMs = clock.nowMs() + this.durationMs;
  }

  /** Returns the signal for waits and retries after a conflict, which aborts right at the deadline. */
  forWait(): AbortSignal {
    if (this.#clock.nowMs() >= this.#endMs) return AbortSignal.abort(this.#reasonFor("wait"));
    return this.#signalAt("wait", this.#endMs);
  }

  /** Returns the signal for a request that begins now and changes nothing. */
  forRead(): AbortSignal {
    return this.#forRequest("read");
  }

  /** Returns the signal for a commit that begins now. */
  forCommit(): AbortSignal {
    return this.#forRequest("commit");
  }

  /** Whether this is the error of a read that the deadline has ended. */
  hasCaused(error: unknown): boolean {
    return error !== undefined && error === this.#error;
  }

  end(): void {
    this.#isEnded = true;
    for (const cleanUp of this.#cleanUps) cleanUp();
  }

  #forRequest(purpose: Purpose): AbortSignal {
    if (!this.#isGiven) return this.#signal;
    const earliestMs = Math.ceil(this.#clock.nowMs()) + Math.min(this.durationMs, REQUEST_MS_MIN);
    return this.#signalAt(purpose, Math.max(this.#endMs, earliestMs));
  }

  #signalAt(purpose: Purpose, atMs: number): AbortSignal {
    const latest = this.#latest[purpose];
    if (latest?.atMs === atMs) return latest.signal;
    const delayMs = Math.max(0, Math.ceil(atMs - this.#clock.nowMs()));
    // The callback of `transact` may leave a scan running after the transaction has ended. Its further pages get no
    // timer, because nothing would cancel that timer.
    if (this.#isEnded || delayMs > TIMER_MS_MAX) return this.#signal;
    const controller = new AbortController();
    this.#cleanUps.push(
      this.#clock.setTimer(delayMs, () => controller.abort(this.#reasonFor(purpose))),
      onAbort(this.#signal, () => controller.abort(this.#signal.reason)),
    );
    this.#latest[purpose] = { atMs, signal: controller.signal };
    return controller.signal;
  }

  #reasonFor(purpose: Purpose): DeadlinePassed | AspenError {
    const deadlineMs = this.durationMs;
    // The store makes the error of a commit, because only it knows whether the commit was sent.
    if (purpose !== "read") return new DeadlinePassed(deadlineMs);
    const details = { deadlineMs, outcome: "not_applied" };
    return (this.#error ??= new AspenError("timeout", `the deadline of ${deadlineMs} ms passed`, { details }));
  }
}
