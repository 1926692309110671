/**
 * Divides a node's time between requests and background work, such as the deletion of expired keys.
 *
 * Invariant
 * KSH1  Background work runs in short slices. If requests arrived during a slice or the rest before it, all background
 *       work then rests for as long as that slice took. So it gets half of the time while there are requests, and all
 *       of it otherwise.
 */
import type { Clock } from "@aspenjs/api";
import { sleep } from "@aspenjs/runtime/internal";

/** The longest rest for one slice. A slice that takes longer has mostly waited, for example for a quorum. */
const REST_MS_MAX = 250;

export class BackgroundShare {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  #requestCount = 0;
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
   * @param signal ends the rest early. The slice runs all the same, and should check the signal itself.
   */
  async run<Value>(slice: () => Value | Promise<Value>, signal?: AbortSignal): Promise<Value> {
    const clock = this.#clock;
    const requestCount = this.#requestCount;
    const restMs = this.#restUntilMs - clock.nowMs();
    if (restMs > 0) await sleep(clock, restMs, signal);
    const startMs = clock.nowMs();
    try {
      return await slice();
    } finally {
      const endMs = clock.nowMs();
      if (this.#requestCount !== requestCount) {
        this.#restUntilMs = Math.max(this.#restUntilMs, endMs) + Math.min(endMs - startMs, REST_MS_MAX);
      }
    }
  }
}
