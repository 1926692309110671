import { compareBytes } from "../../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt } from "../../rows/table.ts";
import { damagedError } from "../storage-errors.ts";
import type { BlockCache } from "./block-cache.ts";
import { decodeBlock, type Block, type RowChange } from "./block.ts";
import type { LogLimits } from "./log-limits.ts";
import type { SegmentBody, Span, StoredSegment } from "./log-storage.ts";

type Read = (start: number, end: number) => Uint8Array;

/** Reading one block synchronously costs about this many times as much as a block within a long asynchronous read. */
const SYNCHRONOUS_COST = 16;
/** A whole segment is loaded only after at least this many reads, because a few do not show that more will follow. */
const READS_BEFORE_LOADING_MIN = 8;

/**
 * An immutable sorted table, like an SSTable. It holds the last change of every row that the log records from `first`
 * to `last` have changed.
 */
export class Segment implements Span {
  readonly first: number;
  readonly last: number;
  readonly #body: SegmentBody;
  /** The index has one row for each block: the block's last key, and the offset at which the block ends. */
  readonly #index: Block;
  /** The whole body, or the function that reads a part of it. */
  readonly #source: Uint8Array | Read;
  readonly #cache: BlockCache;
  readonly #limits: LogLimits;
  /** The asynchronous reads under way, by the numbers of their blocks. */
  readonly #loading = new Map<number, Promise<void>>();
  #readCount = 0;
  #isReleased = false;

  private constructor(stored: StoredSegment, source: Uint8Array | Read, cache: BlockCache, limits: LogLimits) {
    this.first = stored.first;
    this.last = stored.last;
    this.#body = stored.body;
    this.#index = decodeBlock(stored.index, [stored.first, stored.last]);
    this.#source = source;
    this.#cache = cache;
    this.#limits = limits;
  }

  /** Opens a segment. A small one is loaded whole, and so is a large one if it cannot be read synchronously. */
  static async open(stored: StoredSegment, cache: BlockCache, limits: LogLimits): Promise<Segment> {
    const { body } = stored;
    const read = body.byteLength > limits.loadedSegmentBytesMax ? body.synchronousReader() : undefined;
    return new Segment(stored, read ?? (await body.read(0, body.byteLength)), cache, limits);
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

  /**
   * Yields all rows, a block at a time. It reads asynchronously and bypasses the cache, so it does not block the page.
   */
  async *blocks(): AsyncGenerator<RowChange[], void> {
    const { readBlocksMax } = this.#limits;
    for (let low = 0; low < this.#index.count; low += readBlocksMax) {
      const high = Math.min(low + readBlocksMax, this.#index.count);
      const bytes = await this.#body.read(this.#startOf(low), this.#startOf(high));
      for (let number = low; number < high; number += 1) yield this.#decode(number, bytes, low, false).rows();
    }
  }

  /** Loads the rows from key `from` to key `to` into the cache, and also the row before them. It never rejects. */
  async preload(from: Uint8Array, to: Uint8Array): Promise<void> {
    const start = this.#index.indexOf(from);
    await this.#load(start, Math.min(this.#index.indexOf(to) + 1, this.#index.count));
    const isBefore = start === this.#index.count || this.#cache.get(this.#nameOf(start))?.indexOf(from) === 0;
    if (isBefore && start > 0) await this.#load(start - 1, start);
  }

  /** Removes the blocks of this segment from the shared cache, and stops loading further ones. */
  release(): void {
    this.#isReleased = true;
    for (let number = 0; number < this.#index.count; number += 1) this.#cache.delete(this.#nameOf(number));
  }

  #block(number: number, step: 1 | -1): Block {
    const cached = this.#cache.get(this.#nameOf(number));
    if (cached !== undefined) return cached;
    const source = this.#source;
    if (source instanceof Uint8Array) return this.#keep(number, this.#decode(number, source, 0, false));
    // Once the synchronous reads have cost as much as loading the whole segment would, load it in the background.
    const { count } = this.#index;
    this.#readCount += 1;
    const isBusy = this.#readCount === Math.max(READS_BEFORE_LOADING_MIN, Math.ceil(count / SYNCHRONOUS_COST));
    if (isBusy && this.byteLength <= this.#limits.cacheBytesMax / 2) void this.#load(0, count);
    const furthest = this.#endOfRead(number, step);
    const low = Math.min(number, furthest);
    const bytes = source(this.#startOf(low), this.#startOf(Math.max(number, furthest) + 1));
    for (let at = furthest; ; at -= step) {
      const block = this.#keep(at, this.#decode(at, bytes, low, furthest !== number));
      if (at === number) return block;
    }
  }

  /**
   * Returns the furthest block to read together with block `number`. A scan in the direction `step` reads as many
   * blocks ahead as the cache has directly behind it, so the read-ahead grows while the scan continues.
   */
  #endOfRead(number: number, step: 1 | -1): number {
    let furthest = number;
    for (let distance = 1; distance < this.#limits.readBlocksMax; distance += 1) {
      const next = furthest + step;
      if (next < 0 || next >= this.#index.count || this.#has(next) || !this.#has(number - step * distance)) break;
      furthest = next;
    }
    return furthest;
  }

  async #load(start: number, end: number): Promise<void> {
    if (this.#source instanceof Uint8Array) return;
    for (let low = start; low < end && !this.#isReleased; low += 1) {
      if (this.#loading.has(low)) await this.#loading.get(low);
      else if (!this.#has(low)) {
        const numbers = [low];
        for (let next = low + 1; next < Math.min(end, low + this.#limits.readBlocksMax); next += 1) {
          if (this.#has(next) || this.#loading.has(next)) break;
          numbers.push(next);
        }
        // A block that cannot be loaded stays out of the cache, and the read that needs it reports why.
        const loading = this.#loadRun(low, low + numbers.length).catch(() => {});
        for (const number of numbers) this.#loading.set(number, loading);
        await loading;
        for (const number of numbers) this.#loading.delete(number);
        low += numbers.length - 1;
      }
    }
  }

  async #loadRun(low: number, high: number): Promise<void> {
    const bytes = await this.#body.read(this.#startOf(low), this.#startOf(high));
    for (let number = low; number < high && !this.#isReleased; number += 1) {
      this.#keep(number, this.#decode(number, bytes, low, high - low > 1));
    }
  }

  #has(number: number): boolean {
    return this.#cache.has(this.#nameOf(number));
  }

  #keep(number: number, block: Block): Block {
    this.#cache.set(this.#nameOf(number), block);
    return block;
  }

  /**
   * Decodes the block `number` from bytes that hold several consecutive blocks.
   * @param low the number of the first block in `bytes`
   * @param isCopied whether to copy the block's bytes, so that it does not keep the whole buffer alive
   */
  #decode(number: number, bytes: Uint8Array, low: number, isCopied: boolean): Block {
    const offset = this.#startOf(low);
    const own = bytes.subarray(this.#startOf(number) - offset, this.#startOf(number + 1) - offset);
    return decodeBlock(isCopied ? own.slice() : own, [this.first, this.last, number]);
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
