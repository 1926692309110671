import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import type { World } from "@aspenjs/simulation/internal";

/** In one of three runs, keeps the cluster below the write level of deadlines for a while, as a rolling upgrade does. */
export class RaiseDelay implements Disposable {
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    assert(globalThis.aspenFaultPoint === undefined, "a process simulates one run at a time");
    this.#random = random;
    if (random.below(3) === 0) globalThis.aspenFaultPoint = (name) => name === "write-level/raise-later";
  }

  /** Lets the leader raise the level from a random moment on. */
  endWithin(time: World["time"], durationMs: number): void {
    time.after(1_000 * this.#random.below(durationMs), () => this[Symbol.dispose]());
  }

  [Symbol.dispose](): void {
    globalThis.aspenFaultPoint = undefined;
  }
}
