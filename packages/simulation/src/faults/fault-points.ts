import { assert } from "@aspenjs/runtime/internal";
import { ratio, type SeededRandom } from "@aspenjs/runtime/deterministic";

/**
 * As with FoundationDB's BUGGIFY, each fault point is active in one of four runs, and then fires in one of five calls.
 */
const ACTIVE = ratio(1, 4);
const FIRES = ratio(1, 5);

/** Makes rare code paths frequent: the code under test asks at its fault points whether to take them. */
export class FaultPoints {
  readonly #random: SeededRandom;
  /** The random generator of each fault point met so far, or `undefined` if the point is not active in this run. */
  readonly #points = new Map<string, SeededRandom | undefined>();
  /** How often each point has fired. */
  readonly counts: Record<string, number> = {};

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  install(): void {
    assert(globalThis.aspenFaultPoint === undefined, "a process simulates one run at a time");
    globalThis.aspenFaultPoint = (name) => this.#fires(name);
  }

  remove(): void {
    globalThis.aspenFaultPoint = undefined;
  }

  #fires(name: string): boolean {
    if (!this.#points.has(name)) {
      const random = this.#random.child(name);
      this.#points.set(name, random.chance(ACTIVE) ? random : undefined);
    }
    const fires = this.#points.get(name)?.chance(FIRES) === true;
    if (fires) this.counts[name] = (this.counts[name] ?? 0) + 1;
    return fires;
  }
}
