import type { KeyRange } from "@aspenjs/api";
import { isKeyInRange } from "@aspenjs/api/internal";
import { isSameRange, overlap, type Reach } from "./reach.ts";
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
  has({ keys, ranges }: Reach): boolean {
    if (this.#keys.size > 0) {
      for (const key of keys) if (this.#keys.has(key)) return true;
      for (const range of ranges) for (const key of this.#keys.keys()) if (isKeyInRange(key, range)) return true;
    }
    if (this.#ranges.size > 0) for (const held of this.#ranges.keys()) if (meets(held, keys, ranges)) return true;
    return false;
  }

  /**
   * Adds the turns that have a key in common with the reach to `found`.
   * @param isReplacing whether to remove the entries that the reach covers
   */
  collect({ keys, ranges }: Reach, found: Set<Turn>, isReplacing: boolean): void {
    const take = (key: string): void => {
      const known = this.#keys.get(key);
      if (known instanceof Set) for (const turn of known) found.add(turn);
      else if (known !== undefined) found.add(known);
      if (isReplacing) this.#keys.delete(key);
    };
    for (const key of keys) take(key);
    for (const [held, turn] of this.#ranges) {
      if (!meets(held, keys, ranges)) continue;
      found.add(turn);
      if (isReplacing && ranges.some((range) => isSameRange(range, held))) this.#ranges.delete(held);
    }
    for (const range of ranges) for (const key of this.#keys.keys()) if (isKeyInRange(key, range)) take(key);
  }
}

function meets(held: KeyRange, keys: Reach["keys"], ranges: Reach["ranges"]): boolean {
  return keys.some((key) => isKeyInRange(key, held)) || ranges.some((range) => overlap(range, held));
}
