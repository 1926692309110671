/**
 * Computes the fingerprint of any range of entries, which two replicas compare to find out where they differ.
 *
 * Hashing all entries of a range for each comparison would read the whole document. Instead, neighbouring entries form
 * blocks, and each block keeps its count and the sum of its entries' hashes (`SetHash`), which every change updates. A
 * range is the sum of its whole blocks, so only the entries of the two blocks at its ends are read (DX2 of SPEC.md).
 */
import { assert, bytesToHex, firstWhere, joinBytes } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { headOf } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { compareBytes, LAST, nameOfBytes, NO_BYTES, sharedLength } from "../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt, numberBytes, type Table } from "../rows/table.ts";
import { SET_HASH_BYTES, SetHash } from "./set-hash.ts";

const BLOCK_ENTRIES_MAX = 64;
const REMEMBERED_MAX = 4_096;

interface Block {
  /** The lower bound of the block: no greater than its first id, and greater than the last id of the previous block. */
  readonly start: Uint8Array;
  readonly sum: SetHash;
  count: number;
}

type IdAndHash = readonly [Uint8Array, Uint8Array];

interface Sum {
  readonly count: number;
  readonly sum: SetHash;
}

export interface RangeSummary {
  readonly count: number;
  readonly fingerprint: Uint8Array;
}

/** A reused buffer for the input of `fingerprintOf`. Allocating one per call would keep the garbage collector busy. */
const fingerprinted = new Uint8Array(NUMBER_BYTES + SET_HASH_BYTES);

const NOTHING: Sum = { count: 0, sum: SetHash.ofNothing() };

/** The fingerprint of a range without entries. */
export const EMPTY_FINGERPRINT = fingerprintOf(NOTHING);

export class FingerprintIndex {
  readonly #heads: Table;
  readonly #stored: Table;
  readonly #blocks: Block[] = [];
  /** The count and the hash sum of all blocks together. Most reconciliations compare only this total. */
  readonly #total = { count: 0, sum: SetHash.ofNothing() };
  readonly #summed = SetHash.ofNothing();
  readonly #changed = new Set<Block>();
  /** Caches the results of `#partBelow` by id, because the end of one range is usually the start of the next. */
  readonly #remembered = new Map<string, Sum>();

  constructor(heads: Table, stored: Table) {
    this.#heads = heads;
    this.#stored = stored;
    for (const { key, value } of stored.rows()) this.#blocks.push(blockOf(key, value));
    for (const { count, sum } of this.#blocks) {
      this.#total.count += count;
      this.#total.sum.add(sum);
    }
    if (this.#blocks.length === 0) this.#blocks.push(blockOf(NO_BYTES));
  }

  /** Reads the blocks that begin at these ids again, after they have changed in the store. */
  reload(starts: readonly Uint8Array[]): void {
    if (starts.length > 0) this.#remembered.clear();
    for (const start of starts) {
      const position = firstWhere(this.#blocks, (block) => compareBytes(block.start, start) >= 0);
      const isKnown = compareBytes(this.#blocks[position]?.start ?? LAST, start) === 0;
      const value = this.#stored.get(start);
      const added = value === undefined && start.byteLength > 0 ? [] : [blockOf(start, value)];
      for (const { count, sum } of this.#blocks.splice(position, isKnown ? 1 : 0, ...added)) {
        this.#total.count -= count;
        this.#total.sum.subtract(sum);
      }
      for (const { count, sum } of added) {
        this.#total.count += count;
        this.#total.sum.add(sum);
      }
    }
  }

  /** Adds an entry to the sums. Call it after the entry's row was written to the table `heads`. */
  add(id: Uint8Array, entryHash: Uint8Array): void {
    const position = this.#positionOf(id);
    const block = this.#change(position);
    const element = SetHash.ofElement(entryHash);
    for (const each of [block, this.#total]) {
      each.sum.add(element);
      each.count += 1;
    }
    if (block.count > BLOCK_ENTRIES_MAX) this.#divide(position);
  }

  /** Subtracts an entry from the sums. Call it after the entry's row was deleted from the table `heads`. */
  remove(id: Uint8Array, entryHash: Uint8Array): void {
    const position = this.#positionOf(id);
    const block = this.#change(position);
    const element = SetHash.ofElement(entryHash);
    for (const each of [block, this.#total]) {
      each.sum.subtract(element);
      each.count -= 1;
    }
    assert(block.count >= 0, "a block loses only what it has");
    if (position > 0 && block.count + this.#block(position - 1).count <= BLOCK_ENTRIES_MAX / 2) this.#join(position);
  }

  /** Writes the blocks that have changed, in the transaction of the change. */
  save(): void {
    for (const block of this.#changed) {
      this.#stored.put(block.start, joinBytes([numberBytes(block.count), block.sum.bytes]));
    }
    this.#changed.clear();
  }

  /**
   * Returns the number of entries in the range, and their fingerprint.
   * @param added a second index whose entries in the range are included
   */
  summary(range: IdRange, added?: FingerprintIndex): RangeSummary {
    let { count, sum } = this.#sumOf(range);
    if (added !== undefined) {
      const more = added.#sumOf(range);
      count += more.count;
      sum = SetHash.of(sum.bytes);
      sum.add(more.sum);
    }
    return { count, fingerprint: fingerprintOf({ count, sum }) };
  }

  /** Adds up the entries of a range. The result uses a shared buffer, so it is valid only until the next call. */
  #sumOf({ from, before }: IdRange): Sum {
    if (from.byteLength === 0 && compareBytes(before, LAST) >= 0) return this.#total;
    const first = this.#positionOf(from);
    const last = this.#positionOf(before);
    const sum = this.#summed;
    sum.clear();
    let count = 0;
    for (let position = first; position < last; position += 1) {
      sum.add(this.#block(position).sum);
      count += this.#block(position).count;
    }
    const below = this.#partBelow(first, from);
    const end = this.#partBelow(last, before);
    sum.add(end.sum);
    sum.subtract(below.sum);
    count += end.count - below.count;
    return { count, sum };
  }

  /** Divides the range into at most `parts` ranges, at block boundaries. A range within one block is not divided. */
  divide({ from, before }: IdRange, parts: number): readonly IdRange[] {
    const first = this.#positionOf(from) + 1;
    const last = firstWhere(this.#blocks, ({ start }) => compareBytes(start, before) >= 0);
    const step = Math.max(1, Math.ceil((last - first + 1) / parts));
    const ranges: IdRange[] = [];
    let start = from;
    for (let position = first + step - 1; position < last; position += step) {
      const end = this.#block(position).start;
      ranges.push({ from: start, before: end });
      start = end;
    }
    return [...ranges, { from: start, before }];
  }

  /** Returns the count and the hash sum of those entries of the block at `position` whose ids are less than `id`. */
  #partBelow(position: number, id: Uint8Array): Sum {
    const block = this.#block(position);
    if (compareBytes(id, block.start) <= 0) return NOTHING;
    if (compareBytes(id, LAST) >= 0) return block;
    const name = nameOfBytes(id);
    const known = this.#remembered.get(name);
    if (known !== undefined) return known;
    const hashes = this.#hashesOf(position);
    const count = firstWhere(hashes, ([entry]) => compareBytes(entry, id) >= 0);
    const sum = sumOfFirst(count, hashes, block);
    if (this.#remembered.size >= REMEMBERED_MAX) this.#remembered.clear();
    this.#remembered.set(name, { count, sum });
    return { count, sum };
  }

  #hashesOf(position: number): readonly IdAndHash[] {
    const range = { from: this.#block(position).start, before: this.#blocks[position + 1]?.start ?? LAST };
    return Array.from(this.#heads.rows(range), ({ key, value }) => [key, headOf(value).hash] as const);
  }

  #divide(position: number): void {
    const block = this.#block(position);
    const hashes = this.#hashesOf(position);
    assert(hashes.length === block.count, "a block counts its entries");
    const cut = cutOf(hashes.map(([id]) => id));
    const upper: Block = { start: cut.start, count: hashes.length - cut.index, sum: SetHash.of(block.sum.bytes) };
    upper.sum.subtract(sumOfFirst(cut.index, hashes, block));
    block.sum.subtract(upper.sum);
    block.count = cut.index;
    this.#blocks.splice(position + 1, 0, upper);
    this.#changed.add(upper);
  }

  #join(position: number): void {
    const [block] = this.#blocks.splice(position, 1);
    assert(block !== undefined, "a block joins the one before it");
    const lower = this.#change(position - 1);
    lower.sum.add(block.sum);
    lower.count += block.count;
    this.#changed.delete(block);
    this.#stored.delete(block.start);
  }

  #change(position: number): Block {
    this.#remembered.clear();
    const block = this.#block(position);
    this.#changed.add(block);
    return block;
  }

  /** Returns the index of the block that contains the id, or would contain it. */
  #positionOf(id: Uint8Array): number {
    return Math.max(0, firstWhere(this.#blocks, ({ start }) => compareBytes(start, id) > 0) - 1);
  }

  #block(position: number): Block {
    const block = this.#blocks[position];
    assert(block !== undefined, "every id has a block");
    return block;
  }
}

/** Decodes a block from its stored row. Without a `value`, it returns an empty block. */
function blockOf(start: Uint8Array, value?: Uint8Array): Block {
  if (value === undefined) return { start, count: 0, sum: SetHash.ofNothing() };
  return { start: Uint8Array.from(start), count: numberAt(value, 0), sum: SetHash.of(value.subarray(NUMBER_BYTES)) };
}

function fingerprintOf({ count, sum }: Sum): Uint8Array {
  fingerprinted.set(numberBytes(count));
  fingerprinted.set(sum.bytes, NUMBER_BYTES);
  return sha256(fingerprinted);
}

/**
 * Returns the hash sum of the first `count` entries of a block. If they are more than half, it is cheaper to subtract
 * the others from the block's sum.
 */
function sumOfFirst(count: number, hashes: readonly IdAndHash[], block: Block): SetHash {
  const isLowerHalf = count <= hashes.length / 2;
  const sum = isLowerHalf ? SetHash.ofNothing() : SetHash.of(block.sum.bytes);
  for (const [, entryHash] of isLowerHalf ? hashes.slice(0, count) : hashes.slice(count)) {
    if (isLowerHalf) sum.add(SetHash.ofElement(entryHash));
    else sum.subtract(SetHash.ofElement(entryHash));
  }
  return sum;
}

/**
 * Chooses where to split a block with these sorted ids: at the shortest separator between two neighbours, and among
 * equally short separators at the one with the lowest hash. This choice depends little on the order of insertion, so
 * replicas with different histories mostly have the same blocks, and can compare whole blocks.
 */
function cutOf(ids: readonly Uint8Array[]): { readonly index: number; readonly start: Uint8Array } {
  const margin = Math.ceil(ids.length / 8);
  const cuts = Array.from({ length: ids.length - 2 * margin }, (_, offset) => {
    const index = margin + offset;
    const id = ids[index] ?? NO_BYTES;
    return { index, start: id.subarray(0, sharedLength(ids[index - 1] ?? NO_BYTES, id) + 1) };
  });
  const shortest = Math.min(...cuts.map(({ start }) => start.byteLength));
  const [first, ...others] = cuts.filter(({ start }) => start.byteLength === shortest);
  assert(first !== undefined, "a block that is cut has many entries");
  const { index, start } = others.reduce((best, cut) => (orderOf(cut.start) < orderOf(best.start) ? cut : best), first);
  return { index, start: Uint8Array.from(start) };
}

function orderOf(start: Uint8Array): string {
  return bytesToHex(sha256(start));
}
