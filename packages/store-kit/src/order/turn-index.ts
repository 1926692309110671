import { spanOf, type Span } from "./reach.ts";
import { SpanTree } from "./span-tree.ts";

/**
 * The map of keys is replaced by a copy after about this many calls. Once V8 has moved a `Map` to the old generation,
 * its deleted values survive minor collections, as `NumberMap` describes.
 */
const CALLS_PER_MAP = 256;

/** A key, or a span of keys. */
export type Place = string | Span;

export function spanAt(place: Place): Span {
  return typeof place === "string" ? spanOf(place) : place;
}

/**
 * The unfinished turns of one access, by their keys and ranges. Most calls meet no other call, so their keys stay in a map.
 * A key moves to the slower tree when a search could find it.
 */
export class TurnIndex<Turn extends { readonly position: number }> {
  readonly #tree = new SpanTree<Turn>();
  #keys = new Map<string, Turn>();
  #callsLeft = CALLS_PER_MAP;

  add(place: Place, turn: Turn): void {
    if (typeof place !== "string" || (this.#keys.get(place) ?? turn) !== turn) {
      return this.#tree.add(spanAt(place), turn.position, turn);
    }
    this.#callsLeft -= 1;
    if (this.#callsLeft === 0) {
      this.#keys = new Map(this.#keys);
      this.#callsLeft = CALLS_PER_MAP + 4 * this.#keys.size;
    }
    this.#keys.set(place, turn);
  }

  delete(place: Place, turn: Turn): void {
    if (typeof place === "string" && this.#keys.get(place) === turn) this.#keys.delete(place);
    else if (!this.#tree.isEmpty) this.#tree.delete(spanAt(place), turn.position);
  }

  /** Returns a tree that has every turn at this place, except perhaps `own`, or `undefined` if there is none. */
  treeFor(place: Place, own?: Turn): SpanTree<Turn> | undefined {
    if (this.#keys.size > 0) {
      if (typeof place !== "string") for (const key of this.#keys.keys()) this.#moveToTree(key, undefined);
      else this.#moveToTree(place, own);
    }
    return this.#tree.isEmpty ? undefined : this.#tree;
  }

  #moveToTree(key: string, own: Turn | undefined): void {
    const turn = this.#keys.get(key);
    if (turn === undefined || turn === own) return;
    this.#keys.delete(key);
    this.#tree.add(spanOf(key), turn.position, turn);
  }
}
