/**
 * Divides a node's time between requests and background work, such as the deletion of expired keys.
 *
 * Invariant
 * KSH1  Background work runs in short slices. If requests have arrived between the end of the slice before and that of
 *       this one, all background work then rests for as long as this one took. So it gets half of the time while there
 *       are requests, and all of it otherwise.
 */
import type { Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";

/**
 * The longest rest. A slice that takes longer has mostly waited, for example for a quorum, and many slices that overlap
 * have mostly waited for each other.
 */
const REST_MS_MAX = 250;
const SHARED_MS = 1_000;

export class BackgroundShare {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  #requestCount = 0;
  /** A slice that never waits sees no request arrive, so those between two slices must count too. */
  #requestCountAtLastSlice = 0;
  #restUntilMs = -Infinity;

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">) {
    this.#clock = clock;
  }

  /** Call it for each request of a client, and for each read that a follower asks this leader to confirm. */
  readonly noteRequest = (): void => {
    this.#requestCount += 1;
  };

  /**
   * Runs one slice of background work, after the rest that earlier slices have caused. A slice should take about 10 ms.
   * Slices of different tasks may overlap, so a task that hangs holds up no other.
   * @param slice is told whether requests have arrived in the last second, so that more are likely to wait for it
   * @param signal ends the rest early. The slice runs all the same, and should check the signal itself.
   */
  async run<Value>(slice: (isShared: boolean) => Value | Promise<Value>, signal?: AbortSignal): Promise<Value> {
    const clock = this.#clock;
    const requestCount = this.#requestCountAtLastSlice;
    const restMs = this.#restUntilMs - clock.nowMs();
    if (restMs > 0) await sleep(clock, restMs, signal);
    const startMs = clock.nowMs();
    try {
      return await slice(startMs < this.#restUntilMs + SHARED_MS);
    } finally {
      this.#endSlice(clock.nowMs() - startMs, requestCount);
    }
  }

  /**
   * Runs a request whose result shows whether it was a slice of background work. Its client starts the next slice when
   * it has the response, so the rest comes before the response. Only requests that arrive meanwhile count, because the
   * earlier ones may be this client's own.
   */
  async runRequest<Value>(request: () => Promise<Value>, isSlice: (result: Value) => boolean): Promise<Value> {
    const clock = this.#clock;
    const [startMs, requestCount] = [clock.nowMs(), this.#requestCount];
    const result = await request();
    if (!isSlice(result)) return result;
    const tookMs = clock.nowMs() - startMs;
    // The node first reads the requests that have arrived while the slice kept its thread busy.
    await sleep(clock, 0);
    this.#endSlice(tookMs, requestCount);
    const restMs = this.#restUntilMs - clock.nowMs();
    if (restMs > 0) await sleep(clock, restMs);
    return result;
  }

  #endSlice(tookMs: number, earlierRequestCount: number): void {
    this.#requestCountAtLastSlice = this.#requestCount;
    if (this.#requestCount === earlierRequestCount) return;
    const nowMs = this.#clock.nowMs();
    this.#restUntilMs = Math.min(Math.max(this.#restUntilMs, nowMs) + tookMs, nowMs + REST_MS_MAX);
  }
}
