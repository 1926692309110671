import { assert } from "@aspenjs/runtime/internal";
import type { KeptResult } from "./session-row.ts";

const PLACES_MIN = 16;

/**
 * The results of one session by sequence number. The numbers are at most `sessionWindowMax` apart (MS4), so a ring
 * buffer can hold them. A `Map` would be slower, because it hashes every number to add, find and delete it.
 */
export class ResultWindow {
  /** The ring buffer, indexed by the sequence number modulo its length, which is a power of two. */
  #places: (KeptResult | undefined)[] = Array.from({ length: PLACES_MIN }, () => undefined);
  size = 0;

  get(sequence: number): KeptResult | undefined {
    const result = this.#places[sequence % this.#places.length];
    return result?.sequence === sequence ? result : undefined;
  }

  /** Adds a result. The window must not have one with the same sequence number yet. */
  add(result: KeptResult): void {
    assert(this.get(result.sequence) === undefined, "MS1: a number has one result");
    while (this.#places[result.sequence % this.#places.length] !== undefined) this.#grow();
    this.#places[result.sequence % this.#places.length] = result;
    this.size += 1;
  }

  /** Removes and returns the result. */
  take(sequence: number): KeptResult | undefined {
    const result = this.get(sequence);
    if (result === undefined) return undefined;
    this.#places[sequence % this.#places.length] = undefined;
    this.size -= 1;
    return result;
  }

  /** Returns all results in the order of their sequence numbers. */
  list(): readonly KeptResult[] {
    return this.#places.filter((result) => result !== undefined).sort((left, right) => left.sequence - right.sequence);
  }

  #grow(): void {
    const held = this.list();
    this.#places = Array.from({ length: 2 * this.#places.length }, () => undefined);
    this.size = 0;
    for (const result of held) this.add(result);
  }
}
