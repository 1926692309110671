/**
 * A binary heap of keys. Hundreds of thousands of keys may expire during a scan, and inserting each into a sorted array would
 * take so long that the watch falls behind the history.
 */
export class KeyHeap {
  readonly #keys: string[] = [];
  readonly #compare: (left: string, right: string) => number;

  constructor(compare: (left: string, right: string) => number) {
    this.#compare = compare;
  }

  add(key: string): void {
    let at = this.#keys.length;
    for (let parent = (at - 1) >> 1; at > 0 && this.#compare(key, this.#at(parent)) < 0; parent = (at - 1) >> 1) {
      this.#keys[at] = this.#at(parent);
      at = parent;
    }
    this.#keys[at] = key;
  }

  /** Removes and returns the keys up to and including `last`, or all keys without it. Their order is undefined. */
  takeThrough(last: string | undefined): readonly string[] {
    if (last === undefined) return this.#keys.splice(0);
    const taken: string[] = [];
    while (this.#keys.length > 0 && this.#compare(this.#at(0), last) <= 0) {
      taken.push(this.#at(0));
      this.#removeFirst();
    }
    return taken;
  }

  #removeFirst(): void {
    const key = this.#keys.pop() as string;
    const { length } = this.#keys;
    if (length === 0) return;
    let at = 0;
    for (let child = 1; child < length; child = 2 * at + 1) {
      if (child + 1 < length && this.#compare(this.#at(child + 1), this.#at(child)) < 0) child += 1;
      if (this.#compare(key, this.#at(child)) <= 0) break;
      this.#keys[at] = this.#at(child);
      at = child;
    }
    this.#keys[at] = key;
  }

  #at(position: number): string {
    return this.#keys[position] as string;
  }
}
