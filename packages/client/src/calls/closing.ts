/**
 * Lets `close` finish the calls that were made before it.
 *
 * CD3  `close` waits for earlier calls until `FINISH_MS_MAX` after its own call, and not at all if there are none.
 */
import type { Clock } from "@aspenjs/runtime";

/** This covers a failover or the start of a lazy client, and leaves most of a grace period of 30 s to the node. */
const FINISH_MS_MAX = 5_000;

/**
 * `close` waits twice. First it still accepts all calls, because work such as `transact` sends requests that look like
 * new calls. Later it accepts only the requests that are marked as sub-requests, such as those of an upload.
 */
type ClosePhase = "acceptingAllCalls" | "acceptingSubRequests";

/** Counts unfinished work. */
class Tally {
  count = 0;
  onZero: (() => void) | undefined;

  readonly noteEnded = (): void => {
    this.count -= 1;
    if (this.count === 0) this.onZero?.();
  };

  add(work: Promise<unknown>): void {
    this.count += 1;
    work.then(this.noteEnded, this.noteEnded);
  }
}

export class Closing {
  readonly #clock: Clock;
  readonly #openEnded = new Tally();
  readonly #calls = new Tally();
  #endMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get hasBegun(): boolean {
    return this.#endMs !== undefined;
  }

  noteBegun(): void {
    this.#calls.count += 1;
  }

  noteEnded(): void {
    this.#calls.noteEnded();
  }

  /**
   * Makes `close` wait for work that is more than one request. Single requests are counted by `noteBegun`, which needs
   * no promise.
   * @param phase the part of `close` that waits, which decides what the client still accepts meanwhile
   */
  delay(work: Promise<unknown>, phase: ClosePhase): void {
    if (phase === "acceptingSubRequests") this.#calls.add(work);
    else if (!this.hasBegun) this.#openEnded.add(work);
  }

  /** Returns a promise if the client has to accept calls for longer. */
  begin(): Promise<void> | undefined {
    this.#endMs = this.#clock.nowMs() + FINISH_MS_MAX;
    return this.#untilZero(this.#openEnded);
  }

  /** Returns a promise if there are unfinished calls. The caller must refuse new ones. */
  finish(): Promise<void> | undefined {
    return this.#untilZero(this.#calls);
  }

  #untilZero(tally: Tally): Promise<void> | undefined {
    if (tally.count === 0) return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    // The check is deferred, because a get that has just been answered may go on to fetch a large value.
    tally.onZero = () => this.#clock.defer(() => tally.count === 0 && resolve());
    return promise.finally(this.#clock.setTimer(Math.max(0, (this.#endMs ?? 0) - this.#clock.nowMs()), resolve));
  }
}
