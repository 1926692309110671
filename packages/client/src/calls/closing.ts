/**
 * Lets `close` finish the calls that were made before it.
 *
 * CD3  `close` waits for earlier calls until `FINISH_MS_MAX` after its own call, and not at all if there are none.
 */
import type { Clock } from "@aspenjs/api";

/** This covers a failover or the start of a lazy client, and leaves most of a grace period of 30 s to the node. */
const FINISH_MS_MAX = 5_000;

export class Closing {
  readonly #clock: Clock;
  readonly #openEnded = new Set<Promise<unknown>>();
  #unfinishedCount = 0;
  #onIdle: (() => void) | undefined;
  #endMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get hasBegun(): boolean {
    return this.#endMs !== undefined;
  }

  noteBegun(): void {
    this.#unfinishedCount += 1;
  }

  readonly noteEnded = (): void => {
    this.#unfinishedCount -= 1;
    if (this.#unfinishedCount === 0) this.#onIdle?.();
  };

  /** Makes `finish` wait for work that is not a single request, such as an upload. */
  waitFor(work: Promise<unknown>): void {
    this.noteBegun();
    work.then(this.noteEnded, this.noteEnded);
  }

  /** Makes `begin` wait for a call whose steps the client cannot tell from new calls, such as a `transact`. */
  stayOpenFor(call: Promise<unknown>): void {
    const end = (): void => void this.#openEnded.delete(call);
    this.#openEnded.add(call);
    call.then(end, end);
  }

  /** Returns a promise if the client has to accept calls for longer. */
  begin(): Promise<void> | undefined {
    this.#endMs = this.#clock.nowMs() + FINISH_MS_MAX;
    if (this.#openEnded.size === 0) return undefined;
    return this.#inTime((resolve) => void Promise.allSettled(this.#openEnded).then(resolve));
  }

  /** Returns a promise if there are unfinished calls. The caller must refuse new ones. */
  finish(): Promise<void> | undefined {
    if (this.#unfinishedCount === 0) return undefined;
    return this.#inTime((resolve) => {
      // The check is deferred, because a get that has just been answered may go on to fetch a large value.
      this.#onIdle = () => this.#clock.defer(() => this.#unfinishedCount === 0 && resolve());
    });
  }

  #inTime(wait: (resolve: () => void) => void): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.setTimer(Math.max(0, (this.#endMs ?? 0) - this.#clock.nowMs()), resolve);
    wait(resolve);
    return promise.finally(cancel);
  }
}
