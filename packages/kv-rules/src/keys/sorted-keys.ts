import { compareKeys } from "@aspenjs/kv";
import { NEVER } from "../expiry/live-keys.ts";
import type { KeyBounds } from "./key-bounds.ts";

/** A block that grows beyond this is cut in two. Small enough to sort fast, large enough to keep the blocks few. */
const BLOCK_KEYS_MAX = 512;
/** Up to this many unsorted keys of a block are inserted one by one, which is cheaper than sorting the whole block. */
const INSERTED_KEYS_MAX = 32;

interface Block {
  /**
   * The lower bound of the block's keys, which are also below the next block's `start`. The first block has no lower
   * bound.
   */
  readonly start: string;
  readonly keys: string[];
  /** How many keys at the start of `keys` are sorted. The rest are in the order in which they were added. */
  sortedCount: number;
  /** The deadlines of those keys that have one. */
  readonly deadlines: Map<string, number>;
  /** No key of the block has an earlier deadline. */
  floorMs: number;
}

interface Position {
  readonly block: number;
  readonly offset: number;
}

/**
 * A set of keys in the order of their UTF-8 bytes. They are kept in blocks, of which each change touches only one. A block is
 * sorted when it is read or cut, because an import adds many keys and reads none. The lower bound of a query must not lie
 * above its upper bound. A query with `expiredByMs` leaves out the keys whose deadlines are not after it.
 */
export class SortedKeys {
  /** The blocks in key order. There is at least one, and a block may be empty only if it is the only one. */
  readonly #blocks: Block[] = [{ start: "", keys: [], sortedCount: 0, deadlines: new Map(), floorMs: Infinity }];
  #size = 0;
  /**
   * The index of the block that was found last. It is tried first, because changes often hit neighbouring keys, as in a
   * queue.
   */
  #lastBlock = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds a key, which must not be in the set yet. */
  add(key: string, deadlineMs: number = Infinity): void {
    this.#size += 1;
    const block = this.#blockOf(key);
    const { keys: held, sortedCount, deadlines } = this.#at(block);
    if (deadlineMs < Infinity) noteDeadline(this.#at(block), key, deadlineMs);
    if (sortedCount === held.length && compareKeys(key, held.at(-1) ?? "") > 0) this.#at(block).sortedCount += 1;
    if (held.push(key) <= BLOCK_KEYS_MAX) return;
    const keys = this.#sorted(block).splice(BLOCK_KEYS_MAX / 2);
    this.#at(block).sortedCount -= keys.length;
    const next: Block = {
      start: keys[0] ?? "",
      keys,
      sortedCount: keys.length,
      deadlines: new Map(),
      floorMs: Infinity,
    };
    this.#blocks.splice(block + 1, 0, next);
    for (const moved of deadlines.size === 0 ? [] : keys) {
      noteDeadline(next, moved, deadlines.get(moved) ?? Infinity);
      deadlines.delete(moved);
    }
  }

  /** Changes the deadline of a key, which must be in the set. */
  setDeadline(key: string, deadlineMs: number): void {
    noteDeadline(this.#at(this.#blockOf(key)), key, deadlineMs);
  }

  /** Deletes a key, which must be in the set. */
  delete(key: string): void {
    this.#size -= 1;
    const { block, offset } = this.#positionOf(key);
    const keys = this.#sorted(block);
    this.#at(block).deadlines.delete(key);
    if (offset === 0) keys.shift();
    else keys.splice(offset, 1);
    this.#at(block).sortedCount -= 1;
    if (keys.length === 0 && this.#blocks.length > 1) this.#blocks.splice(block, 1);
  }

  count(bounds: KeyBounds, expiredByMs: number = NEVER): number {
    const start = this.#positionOf(bounds.lower);
    const end = this.#endOf(bounds);
    let count = 0;
    for (let at = start.block; at <= end.block; at += 1) {
      const block = this.#at(at);
      const first = at === start.block ? start.offset : 0;
      const last = at === end.block ? end.offset : block.keys.length;
      count += last - first - (block.floorMs <= expiredByMs ? expiredCount(block, first, last, expiredByMs) : 0);
    }
    return count;
  }

  *ascending(bounds: KeyBounds, expiredByMs: number = NEVER): Generator<string> {
    const end = this.#endOf(bounds);
    let { block, offset } = this.#positionOf(bounds.lower);
    for (; block <= end.block; block += 1, offset = 0) {
      const keys = this.#sorted(block);
      const last = block === end.block ? end.offset : keys.length;
      for (; offset < last; offset += 1) if (isLive(this.#at(block), offset, expiredByMs)) yield keys[offset] ?? "";
    }
  }

  *descending(bounds: KeyBounds, expiredByMs: number = NEVER): Generator<string> {
    const start = this.#positionOf(bounds.lower);
    const end = this.#endOf(bounds);
    for (let block = end.block; block >= start.block; block -= 1) {
      const keys = this.#sorted(block);
      const first = block === start.block ? start.offset : 0;
      for (let offset = (block === end.block ? end.offset : keys.length) - 1; offset >= first; offset -= 1) {
        if (isLive(this.#at(block), offset, expiredByMs)) yield keys[offset] ?? "";
      }
    }
  }

  #endOf({ upper }: KeyBounds): Position {
    if (upper !== undefined) return this.#positionOf(upper);
    const block = this.#blocks.length - 1;
    return { block, offset: this.#at(block).keys.length };
  }

  /** Returns the position at which the key is, or would be inserted. */
  #positionOf(key: string): Position {
    const block = this.#blockOf(key);
    const keys = this.#sorted(block);
    return { block, offset: keys[0] === key ? 0 : offsetOf(keys, key) };
  }

  #blockOf(key: string): number {
    const block = this.#lastBlock;
    const last = this.#blocks.length - 1;
    const isBelow = (candidate: number): boolean => compareKeys(key, this.#at(candidate + 1).start) < 0;
    if (block <= last && (block === last || isBelow(block)) && (block === 0 || !isBelow(block - 1))) return block;
    return (this.#lastBlock = lowest(last, isBelow));
  }

  #sorted(block: number): string[] {
    const { keys, sortedCount } = this.#at(block);
    if (sortedCount === keys.length) return keys;
    if (keys.length - sortedCount > INSERTED_KEYS_MAX) keys.sort(compareKeys);
    else for (const key of keys.splice(sortedCount)) keys.splice(offsetOf(keys, key), 0, key);
    this.#at(block).sortedCount = keys.length;
    return keys;
  }

  #at(block: number): Block {
    return this.#blocks[block] as Block;
  }
}

function noteDeadline(block: Block, key: string, deadlineMs: number): void {
  if (deadlineMs === Infinity) block.deadlines.delete(key);
  else block.deadlines.set(key, deadlineMs);
  block.floorMs = Math.min(block.floorMs, deadlineMs);
}

function isLive({ keys, deadlines, floorMs }: Block, offset: number, expiredByMs: number): boolean {
  return floorMs > expiredByMs || (deadlines.get(keys[offset] ?? "") ?? Infinity) > expiredByMs;
}

/** Counts the expired keys between two offsets. Unless that is the whole block, the block must be sorted. */
function expiredCount(block: Block, first: number, last: number, expiredByMs: number): number {
  let count = 0;
  if (last - first < block.keys.length) {
    for (let offset = first; offset < last; offset += 1) if (!isLive(block, offset, expiredByMs)) count += 1;
  } else for (const deadlineMs of block.deadlines.values()) if (deadlineMs <= expiredByMs) count += 1;
  return count;
}

function offsetOf(sorted: readonly string[], key: string): number {
  return lowest(sorted.length, (candidate) => compareKeys(sorted[candidate] ?? "", key) >= 0);
}

/**
 * Binary search: returns the lowest number below `end` for which `holds` is true, or `end`. `holds` must be true for
 * all higher numbers too.
 */
function lowest(end: number, holds: (candidate: number) => boolean): number {
  let low = 0;
  let high = end;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
