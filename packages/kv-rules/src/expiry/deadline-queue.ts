import type { KeyDeadline } from "@aspenjs/kv";

/**
 * Keys in the order of their deadlines, as a binary heap. A key that is deleted or gets another deadline is not searched
 * for: its item is dropped when it comes to the front.
 */
export class DeadlineQueue {
  readonly #heap: KeyDeadline[] = [];

  get size(): number {
    return this.#heap.length;
  }

  /** No key of the queue has an earlier deadline. */
  get floorMs(): number {
    return this.#deadlineAt(0);
  }

  add(item: KeyDeadline): void {
    let at = this.#heap.length;
    for (; at > 0 && this.#deadlineAt((at - 1) >> 1) > item.deadlineMs; at = (at - 1) >> 1) {
      this.#heap[at] = this.#heap[(at - 1) >> 1] as KeyDeadline;
    }
    this.#heap[at] = item;
  }

  /**
   * Returns the first keys with deadlines up to `byMs`, and keeps them in the queue.
   * @param isCurrent whether the key still has that deadline
   */
  first(countMax: number, byMs: number, isCurrent: (item: KeyDeadline) => boolean): KeyDeadline[] {
    const found = new Map<string, KeyDeadline>();
    while (found.size < countMax && this.size > 0 && this.floorMs <= byMs) {
      const item = this.#takeFirst();
      if (isCurrent(item)) found.set(item.key, item);
    }
    const items = [...found.values()];
    for (const item of items) this.add(item);
    return items;
  }

  #takeFirst(): KeyDeadline {
    const first = this.#heap[0] as KeyDeadline;
    const last = this.#heap.pop() as KeyDeadline;
    if (this.size === 0) return first;
    let at = 0;
    for (let child = 1; ; child = 2 * at + 1) {
      if (this.#deadlineAt(child + 1) < this.#deadlineAt(child)) child += 1;
      if (this.#deadlineAt(child) >= last.deadlineMs) break;
      this.#heap[at] = this.#heap[child] as KeyDeadline;
      at = child;
    }
    this.#heap[at] = last;
    return first;
  }

  #deadlineAt(position: number): number {
    return this.#heap[position]?.deadlineMs ?? Infinity;
  }
}
