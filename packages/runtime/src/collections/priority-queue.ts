import { firstWhere } from "./first-where.ts";

/** A priority queue from which any item can be removed. Its array is sorted in reverse, so the first item is last. */
export class PriorityQueue<Item> {
  readonly #items: Item[] = [];
  readonly #isBefore: (left: Item, right: Item) => boolean;

  /** @param isBefore must order any two different items, or `remove` cannot find them */
  constructor(isBefore: (left: Item, right: Item) => boolean) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items.at(-1);
  }

  add(item: Item): void {
    this.#items.splice(this.#positionOf(item), 0, item);
  }

  /** Does nothing if the item is not in the queue. */
  remove(item: Item): void {
    const position = this.#positionOf(item);
    if (this.#items[position] === item) this.#items.splice(position, 1);
  }

  take(): Item | undefined {
    return this.#items.pop();
  }

  #positionOf(item: Item): number {
    return firstWhere(this.#items, (other) => !this.#isBefore(item, other));
  }
}
