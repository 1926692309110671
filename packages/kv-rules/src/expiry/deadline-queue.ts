import type { KeyDeadline } from "@aspenjs/kv";
import { MinHeap } from "@aspenjs/runtime/internal";

/**
 * Keys in the order of their deadlines. A key that is deleted or gets another deadline is not searched for: its item is
 * dropped when it comes to the front.
 */
export class DeadlineQueue {
  readonly #heap = new MinHeap<KeyDeadline>((left, right) => left.deadlineMs < right.deadlineMs);

  get size(): number {
    return this.#heap.size;
  }

  /** No key of the queue has an earlier deadline. */
  get floorMs(): number {
    return this.#heap.first?.deadlineMs ?? Infinity;
  }

  add(item: KeyDeadline): void {
    this.#heap.add(item);
  }

  /**
   * Returns the first keys with deadlines up to `byMs`, and keeps them in the queue.
   * @param isCurrent whether the key still has that deadline
   */
  first(countMax: number, byMs: number, isCurrent: (item: KeyDeadline) => boolean): KeyDeadline[] {
    const found = new Map<string, KeyDeadline>();
    for (const item of this.#heap.takeWhile(({ deadlineMs }) => found.size < countMax && deadlineMs <= byMs)) {
      if (isCurrent(item)) found.set(item.key, item);
    }
    for (const item of found.values()) this.add(item);
    return [...found.values()];
  }
}
