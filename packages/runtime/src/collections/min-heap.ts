/** A binary heap. Unlike `PriorityQueue` it stays fast with millions of items, but only the first can be removed. */
export class MinHeap<Item> {
  readonly #items: Item[] = [];
  readonly #isBefore: (left: Item, right: Item) => boolean;

  constructor(isBefore: (left: Item, right: Item) => boolean) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  add(item: Item): void {
    let at = this.#items.length;
    for (; at > 0 && this.#isBefore(item, this.#at((at - 1) >> 1)); at = (at - 1) >> 1) {
      this.#items[at] = this.#at((at - 1) >> 1);
    }
    this.#items[at] = item;
  }

  /** Removes and yields the first item for as long as it meets the condition. */
  *takeWhile(condition: (item: Item) => boolean): Generator<Item> {
    while (this.size > 0 && condition(this.#at(0))) yield this.#take();
  }

  #take(): Item {
    const first = this.#at(0);
    const last = this.#items.pop() as Item;
    const { size } = this;
    let at = 0;
    for (let child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && this.#isBefore(this.#at(child + 1), this.#at(child))) child += 1;
      if (!this.#isBefore(this.#at(child), last)) break;
      this.#items[at] = this.#at(child);
      at = child;
    }
    if (size > 0) this.#items[at] = last;
    return first;
  }

  #at(position: number): Item {
    return this.#items[position] as Item;
  }
}
