import type { KeyRange } from "@aspenjs/api";
import { matcherOf } from "./reach-matcher.ts";
import { isSameRange, type Reach } from "./reach.ts";
import type { Turn } from "./turn.ts";

/**
 * The map of keys is replaced by a copy after about this many calls. Once V8 has moved a `Map` to the old generation,
 * its deleted values survive minor collections, as `NumberMap` describes.
 */
const CALLS_PER_MAP = 256;

/** Finds unfinished turns by their keys and ranges. */
export class TurnIndex {
  /** Most keys have one turn, which needs no set. */
  #keys = new Map<string, Turn | Set<Turn>>();
  readonly #ranges = new Map<KeyRange, Turn>();
  #callsLeft = CALLS_PER_MAP;

  /** @param reach all or a part of the turn's reach. No other turn may have the same range objects */
  add(turn: Turn, { keys, ranges }: Reach): void {
    this.#callsLeft -= 1;
    if (this.#callsLeft === 0) {
      this.#keys = new Map(this.#keys);
      this.#callsLeft = CALLS_PER_MAP + 4 * this.#keys.size;
    }
    for (const key of keys) {
      const known = this.#keys.get(key);
      if (known instanceof Set) known.add(turn);
      else if (known !== turn) this.#keys.set(key, known === undefined ? turn : new Set([known, turn]));
    }
    for (const range of ranges) this.#ranges.set(range, turn);
  }

  remove(turn: Turn): void {
    for (const key of turn.reach.keys) {
      const known = this.#keys.get(key);
      if (known === turn || (known instanceof Set && known.delete(turn) && known.size === 0)) this.#keys.delete(key);
    }
    for (const range of turn.reach.ranges) this.#ranges.delete(range);
  }

  /** Whether any turn has a key in common with the reach. */
  has(reach: Reach): boolean {
    if (this.#keys.size > 0) for (const key of reach.keys) if (this.#keys.has(key)) return true;
    if (!this.#needsRanges(reach)) return false;
    const matcher = matcherOf(reach);
    if (reach.ranges.length > 0) for (const key of this.#keys.keys()) if (matcher.holds(key)) return true;
    for (const held of this.#ranges.keys()) if (matcher.meets(held)) return true;
    return false;
  }

  /**
   * Adds the turns that have a key in common with the reach to `found`.
   * @param isReplacing whether to remove the entries that the reach covers
   */
  collect(reach: Reach, found: Set<Turn>, isReplacing: boolean): void {
    const { keys, ranges } = reach;
    const take = (key: string): void => {
      const known = this.#keys.get(key);
      if (known instanceof Set) for (const turn of known) found.add(turn);
      else if (known !== undefined) found.add(known);
      if (isReplacing) this.#keys.delete(key);
    };
    for (const key of keys) take(key);
    if (!this.#needsRanges(reach)) return;
    const matcher = matcherOf(reach);
    for (const [held, turn] of this.#ranges) {
      if (!matcher.meets(held)) continue;
      found.add(turn);
      if (isReplacing && ranges.some((range) => isSameRange(range, held))) this.#ranges.delete(held);
    }
    if (ranges.length > 0) for (const key of this.#keys.keys()) if (matcher.holds(key)) take(key);
  }

  /** Whether any range has to be compared. That is not the case for most calls. */
  #needsRanges({ ranges }: Reach): boolean {
    return this.#ranges.size > 0 || (ranges.length > 0 && this.#keys.size > 0);
  }
}
