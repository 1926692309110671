import { assert } from "@aspenjs/runtime/internal";
import type { KeptResult } from "./session-row.ts";

const PLACES_MIN = 16;

/**
 * The results of one session by sequence number. Their numbers are at most `sessionWindowMax` apart (MS4), so each has
 * its place in a ring. A map would hash every number three times.
 */
export class ResultWindow {
  /** A power of two of them. */
  #places: (KeptResult | undefined)[] = Array.from({ length: PLACES_MIN }, () => undefined);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(sequence: number): KeptResult | undefined {
    const result = this.#places[sequence % this.#places.length];
    return result?.sequence === sequence ? result : undefined;
  }

  /** The window has no result of this number yet. */
  add(result: KeptResult): void {
    assert(this.get(result.sequence) === undefined, "MS1: a number has one result");
    while (this.#places[result.sequence % this.#places.length] !== undefined) this.#grow();
    this.#places[result.sequence % this.#places.length] = result;
    this.#size += 1;
  }

  /** Removes and returns the result. */
  take(sequence: number): KeptResult | undefined {
    const result = this.get(sequence);
    if (result === undefined) return undefined;
    this.#places[sequence % this.#places.length] = undefined;
    this.#size -= 1;
    return result;
  }

  /** In the order of their numbers. */
  list(): readonly KeptResult[] {
    return this.#places.filter((result) => result !== undefined).sort((left, right) => left.sequence - right.sequence);
  }

  #grow(): void {
    const held = this.list();
    this.#places = Array.from({ length: 2 * this.#places.length }, () => undefined);
    this.#size = 0;
    for (const result of held) this.add(result);
  }
}
