import { Buffer } from "node:buffer";

/** One for each value of a byte, after one for the keys that have ended. */
const BUCKETS = 257;
/** So few keys are sorted faster by comparing them. */
const COMPARED_KEYS_MAX = 16;
const BYTES_MIN = 1_024;

/**
 * Sorts keys by their bytes, with a radix sort. The keys of a flush are copied next to each other, where they fit into the
 * caches of the processor. Sorting them as strings takes longer.
 */
export class KeyOrder {
  #bytes = Buffer.alloc(BYTES_MIN);
  /** Where each key begins, and where the last one ends. */
  readonly #starts = [0];
  readonly #buckets = new Uint32Array(BUCKETS);

  add(source: Uint8Array, start: number, byteLength: number): void {
    const at = this.#starts.at(-1) as number;
    const end = at + byteLength;
    if (end > this.#bytes.byteLength) this.#bytes = Buffer.concat([this.#bytes], 2 * end);
    const bytes = this.#bytes;
    for (let offset = 0; offset < byteLength; offset += 1) bytes[at + offset] = source[start + offset] as number;
    this.#starts.push(end);
  }

  /** The numbers of the keys, which count from zero in the order of `add`, from the least key to the greatest. */
  sorted(): Uint32Array {
    const order = new Uint32Array(this.#starts.length - 1).map((_, key) => key);
    const spare = new Uint32Array(order.length);
    const ranges: Range[] = [{ from: 0, to: order.length, depth: 0 }];
    for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
      if (range.to - range.from <= COMPARED_KEYS_MAX) this.#sortByInsertion(order, range);
      else this.#distribute(order, spare, range, ranges);
    }
    return order;
  }

  /** Sorts by one more byte. @param unsorted gets the ranges whose keys are still equal */
  #distribute(order: Uint32Array, spare: Uint32Array, { from, to, depth }: Range, unsorted: Range[]): void {
    const buckets = this.#buckets.fill(0);
    for (let at = from; at < to; at += 1) {
      const key = order[at] as number;
      const bucket = this.#bucketOf(key, depth);
      spare[at] = key;
      buckets[bucket] = (buckets[bucket] as number) + 1;
    }
    // The count of each bucket becomes the place of its next key.
    for (let bucket = 0, start = from; start < to; bucket += 1) {
      const count = buckets[bucket] as number;
      if (bucket > 0 && count > 1) unsorted.push({ from: start, to: start + count, depth: depth + 1 });
      if (count === to - from) return;
      buckets[bucket] = start;
      start += count;
    }
    for (let at = from; at < to; at += 1) {
      const key = spare[at] as number;
      const bucket = this.#bucketOf(key, depth);
      const place = buckets[bucket] as number;
      order[place] = key;
      buckets[bucket] = place + 1;
    }
  }

  #sortByInsertion(order: Uint32Array, { from, to, depth }: Range): void {
    for (let next = from + 1; next < to; next += 1) {
      const key = order[next] as number;
      let at = next;
      for (; at > from && this.#isLess(key, order[at - 1] as number, depth); at -= 1) {
        order[at] = order[at - 1] as number;
      }
      order[at] = key;
    }
  }

  #isLess(left: number, right: number, equalBytes: number): boolean {
    for (let depth = equalBytes; ; depth += 1) {
      const leftBucket = this.#bucketOf(left, depth);
      const rightBucket = this.#bucketOf(right, depth);
      if (leftBucket !== rightBucket || leftBucket === 0) return leftBucket < rightBucket;
    }
  }

  #bucketOf(key: number, depth: number): number {
    const at = (this.#starts[key] as number) + depth;
    return at < (this.#starts[key + 1] as number) ? (this.#bytes[at] as number) + 1 : 0;
  }
}

/** Places in the order whose keys have the same first `depth` bytes. */
interface Range {
  readonly from: number;
  readonly to: number;
  readonly depth: number;
}
