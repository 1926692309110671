import { compareBytes } from "../../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt } from "../../rows/table.ts";
import { damagedError } from "../storage-errors.ts";
import type { BlockCache } from "./block-cache.ts";
import { decodeBlock, type Block, type RowChange } from "./block.ts";
import type { LogLimits } from "./log-limits.ts";
import type { SegmentBody, Span, StoredSegment } from "./log-storage.ts";

type Read = (start: number, end: number) => Uint8Array;

/** The last change of every row that a span of the log has changed, in sorted blocks. It never changes. */
export class Segment implements Span {
  readonly first: number;
  readonly last: number;
  readonly #body: SegmentBody;
  /** For each block its last key, and the offset of its end. */
  readonly #index: Block;
  readonly #read: Read;
  readonly #cache: BlockCache;
  readonly #readBlocksMax: number;

  private constructor({ first, last, index, body }: StoredSegment, read: Read, cache: BlockCache, limits: LogLimits) {
    this.first = first;
    this.last = last;
    this.#body = body;
    this.#index = decodeBlock(index, [first, last]);
    this.#read = read;
    this.#cache = cache;
    this.#readBlocksMax = limits.readBlocksMax;
  }

  /** Loads a small segment, and a large one only if its blocks cannot be read on demand. */
  static async open(stored: StoredSegment, cache: BlockCache, limits: LogLimits): Promise<Segment> {
    const { body } = stored;
    const read = body.byteLength > limits.loadedSegmentBytesMax ? body.synchronousReader() : undefined;
    if (read !== undefined) return new Segment(stored, read, cache, limits);
    const bytes = await body.read(0, body.byteLength);
    return new Segment(stored, (start, end) => bytes.subarray(start, end), cache, limits);
  }

  get byteLength(): number {
    return this.#body.byteLength;
  }

  get(key: Uint8Array): RowChange | undefined {
    const number = this.#index.indexOf(key);
    if (number === this.#index.count) return undefined;
    const block = this.#block(number, 1);
    const row = block.rowAt(block.indexOf(key));
    return compareBytes(row.key, key) === 0 ? row : undefined;
  }

  *ascending(from: Uint8Array, before: Uint8Array): Generator<RowChange, void> {
    for (let number = this.#index.indexOf(from); number < this.#index.count; number += 1) {
      const block = this.#block(number, 1);
      const end = block.indexOf(before);
      for (let index = block.indexOf(from); index < end; index += 1) yield block.rowAt(index);
      if (end < block.count) return;
    }
  }

  *descending(from: Uint8Array, before: Uint8Array): Generator<RowChange, void> {
    const lowest = this.#index.indexOf(from);
    for (let number = Math.min(this.#index.indexOf(before), this.#index.count - 1); number >= lowest; number -= 1) {
      const block = this.#block(number, -1);
      const start = block.indexOf(from);
      for (let index = block.indexOf(before) - 1; index >= start; index -= 1) yield block.rowAt(index);
    }
  }

  /** All rows, a block at a time. It does not hold up the page, and leaves the cache alone. */
  async *blocks(): AsyncGenerator<RowChange[], void> {
    for (let low = 0; low < this.#index.count; low += this.#readBlocksMax) {
      const high = Math.min(low + this.#readBlocksMax, this.#index.count);
      const bytes = await this.#body.read(this.#startOf(low), this.#startOf(high));
      for (let number = low; number < high; number += 1) yield this.#decode(number, bytes, low).rows();
    }
  }

  /** Frees its part of the cache. */
  release(): void {
    for (let number = 0; number < this.#index.count; number += 1) this.#cache.delete(this.#nameOf(number));
  }

  /** A read costs much more than its bytes. So a scan reads as many blocks ahead as it has behind it in the cache. */
  #block(number: number, step: 1 | -1): Block {
    const cached = this.#cache.get(this.#nameOf(number));
    if (cached !== undefined) return cached;
    let furthest = number;
    for (let distance = 1; distance < this.#readBlocksMax; distance += 1) {
      const next = furthest + step;
      if (next < 0 || next >= this.#index.count || this.#cache.has(this.#nameOf(next))) break;
      if (!this.#cache.has(this.#nameOf(number - step * distance))) break;
      furthest = next;
    }
    const low = Math.min(number, furthest);
    const bytes = this.#read(this.#startOf(low), this.#startOf(Math.max(number, furthest) + 1));
    for (let at = furthest; ; at -= step) {
      const block = this.#decode(at, bytes, low);
      this.#cache.set(this.#nameOf(at), block);
      if (at === number) return block;
    }
  }

  /** Copies the block, so that it does not keep the others alive. @param low the block with which the bytes start */
  #decode(number: number, bytes: Uint8Array, low: number): Block {
    const offset = this.#startOf(low);
    const own = bytes.slice(this.#startOf(number) - offset, this.#startOf(number + 1) - offset);
    return decodeBlock(own, [this.first, this.last, number]);
  }

  #startOf(number: number): number {
    if (number === 0) return 0;
    const { value } = this.#index.rowAt(number - 1);
    if (value?.byteLength !== NUMBER_BYTES) throw damagedError("an index is malformed");
    return numberAt(value, 0);
  }

  #nameOf(number: number): string {
    return `${this.first} ${this.last} ${number}`;
  }
}
