import { spanOf, type Span } from "./key-set.ts";
import { SpanTree } from "./span-tree.ts";

/**
 * The map of keys is replaced by a copy after about this many calls. Once V8 has moved a `Map` to the old generation,
 * its deleted values survive minor collections, as `NumberMap` describes.
 */
const CALLS_PER_MAP = 256;

/** What a lock covers: a key, or a span of keys. */
export type LockTarget = string | Span;

export function spanAt(target: LockTarget): Span {
  return typeof target === "string" ? spanOf(target) : target;
}

/**
 * Finds the holders of the locks with one access, by key or range. Most calls conflict with no other call, so their
 * keys stay in a `Map`. A key moves to the slower `SpanTree` only when a search could match it.
 */
export class LockIndex<Holder extends { readonly position: number }> {
  readonly #tree = new SpanTree<Holder>();
  #keys = new Map<string, Holder>();
  #callsLeft = CALLS_PER_MAP;

  add(target: LockTarget, holder: Holder): void {
    if (typeof target !== "string" || (this.#keys.get(target) ?? holder) !== holder) {
      return this.#tree.add(spanAt(target), holder.position, holder);
    }
    this.#callsLeft -= 1;
    if (this.#callsLeft === 0) {
      this.#keys = new Map(this.#keys);
      this.#callsLeft = CALLS_PER_MAP + 4 * this.#keys.size;
    }
    this.#keys.set(target, holder);
  }

  delete(target: LockTarget, holder: Holder): void {
    if (typeof target === "string" && this.#keys.get(target) === holder) this.#keys.delete(target);
    else if (!this.#tree.isEmpty) this.#tree.delete(spanAt(target), holder.position);
  }

  /**
   * Returns a tree that contains every holder of a lock on this target, except perhaps `own`. Returns `undefined` if
   * the tree is empty.
   */
  treeFor(target: LockTarget, own?: Holder): SpanTree<Holder> | undefined {
    if (this.#keys.size > 0) {
      if (typeof target !== "string") for (const key of this.#keys.keys()) this.#moveToTree(key, undefined);
      else this.#moveToTree(target, own);
    }
    return this.#tree.isEmpty ? undefined : this.#tree;
  }

  #moveToTree(key: string, own: Holder | undefined): void {
    const holder = this.#keys.get(key);
    if (holder === undefined || holder === own) return;
    this.#keys.delete(key);
    this.#tree.add(spanOf(key), holder.position, holder);
  }
}
