import type { SqlReading, SqlReadResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

export interface FileReading extends SqlReading {
  readonly isFileVerified: boolean;
}

export interface SqlJobPromise {
  readonly resolve: (result: SqlReadResult) => void;
  readonly reject: (error: AspenError) => void;
}

/**
 * One query, until it is answered, fails, reaches its deadline or is aborted by its caller. The deadline is in real
 * time, since it may kill a process.
 */
export class SqlJob {
  readonly reading: FileReading;
  /** Kills the process that runs the query. */
  onInterrupted: (() => void) | undefined;
  readonly #promise: SqlJobPromise;
  readonly #endMs: number;
  readonly #timer: NodeJS.Timeout;
  readonly #onAbort = (): void =>
    this.interrupt(new AspenError("timeout", "the caller aborted the query", { retryable: false }));
  #isEnded = false;

  constructor(reading: FileReading, promise: SqlJobPromise) {
    this.reading = reading;
    this.#promise = promise;
    this.#endMs = performance.now() + reading.deadlineMs;
    this.#timer = setTimeout(() => this.interrupt(this.#timeout()), reading.deadlineMs);
    if (reading.signal?.aborted === true) this.#onAbort();
    else reading.signal?.addEventListener("abort", this.#onAbort, { once: true });
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  get remainingMs(): number {
    return Math.max(1, this.#endMs - performance.now());
  }

  complete(result: SqlReadResult): void {
    if (this.#finish()) this.#promise.resolve(result);
  }

  fail(error: AspenError): void {
    if (this.#finish()) this.#promise.reject(error);
  }

  interrupt(error: AspenError): void {
    this.fail(error);
    this.onInterrupted?.();
  }

  #finish(): boolean {
    if (this.#isEnded) return false;
    this.#isEnded = true;
    clearTimeout(this.#timer);
    this.reading.signal?.removeEventListener("abort", this.#onAbort);
    return true;
  }

  #timeout(): AspenError {
    const { deadlineMs } = this.reading;
    const wasRunning = this.onInterrupted !== undefined;
    const message = wasRunning ? "the query was interrupted" : "no process was free for the query";
    return new AspenError("timeout", `${message}: ${Math.round(deadlineMs)} ms have passed`, {
      retryable: false,
      details: { deadlineMs },
    });
  }
}
