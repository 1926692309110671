/**
 * This module proves which keys the state file has. With a flipped bit in a B-tree, SQLite reports a key as absent, or
 * leaves it out of a scan, and the checksums of rows cannot show that. So the keys are divided into "blocks" of about
 * 64 neighbouring keys. The table `key_blocks` has a row for each block: its range, the number of its keys, the sum of
 * their hashes and a Bloom filter. A read compares the keys that SQLite finds with that row. A flush updates the row by
 * the keys that it adds and deletes, never by what it reads, so damage stays visible.
 */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { compareKeys, type Revision } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import { firstWhere } from "@aspenjs/runtime/internal";
import type { Database, Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { plainBytes } from "./checksums.ts";
import { mayContain } from "./key-filter.ts";

export type UpperBound = string | Buffer;

/** SQLite orders every blob after every text, so an empty blob is an upper bound above all keys. */
export const ABOVE_ALL_KEYS: UpperBound = Buffer.alloc(0);

export interface KeyBlock extends KeyBounds {
  readonly keyCount: number;
  readonly keySum: number;
  readonly filter: Uint8Array;
}

type BlockRow = [
  lower: string,
  upper: string | null,
  keyCount: number,
  keySum: number,
  revision: Revision,
  filter: Uint8Array,
  crc: number,
];

interface RecentBlock {
  readonly block: KeyBlock;
  keys?: readonly string[];
}

/** The size of the cache of verified blocks. Reading a block's keys again takes as long as all the rest of a scan. */
const RECENT_BYTES_MAX = 4 * 1_048_576;
/** About what a block and a key take in memory, besides their text. */
const BLOCK_BYTES = 1_024;
const KEY_BYTES = 32;
const SELECT = "SELECT lower, upper, key_count, key_sum, revision, key_filter, crc32 FROM key_blocks";

export class KeyBlocks {
  readonly #database: Database;
  readonly #revision: Revision;
  readonly #at: Statement<[string], BlockRow>;
  readonly #before: Statement<[UpperBound], BlockRow>;
  readonly #keys: Statement<[string, UpperBound], string>;
  /**
   * The cache of blocks, in key order. `at` and `before` bypass it, because a flush calls them while it changes blocks.
   */
  readonly #recent: RecentBlock[] = [];
  #recentBytes = 0;
  /**
   * For each block's lower bound, the number of keys below it. With these sums, counting a range does not visit its
   * keys, which matters because one transaction may count 1,000 ranges.
   */
  #ranks: ReadonlyMap<string, number> | undefined;

  /** @param revision the revision that the file has. A block with a later one counts as damaged. */
  constructor(database: Database, revision: Revision) {
    this.#database = database;
    this.#revision = revision;
    this.#at = database.prepare<[], BlockRow>(`${SELECT} WHERE lower <= ? ORDER BY lower DESC LIMIT 1`).raw();
    this.#before = database.prepare<[], BlockRow>(`${SELECT} WHERE lower < ? ORDER BY lower DESC LIMIT 1`).raw();
    this.#keys = database
      .prepare<[], string>("SELECT json_group_array(key) FROM entries WHERE key >= ? AND key < ?")
      .pluck();
  }

  /** The block whose range has the key. */
  at(key: string): KeyBlock {
    const block = this.#verified(this.#at.get(key));
    if (!isWithin(key, block)) throw damagedIndex();
    return block;
  }

  /** Returns the block that covers the keys just below `upper`, which must not be the empty string. */
  before(upper: string | undefined): KeyBlock {
    const block = this.#verified(this.#before.get(upper ?? ABOVE_ALL_KEYS));
    if (!isLastBelow(upper, block)) throw damagedIndex();
    return block;
  }

  has(key: string): boolean {
    const recent = this.#recentAt(key);
    return mayContain(recent.block.filter, hashOf(key)) && this.#keysOf(recent).includes(key);
  }

  /** Whether the Bloom filter of a cached block proves that the file lacks the key. It does not read the file. */
  isKnownAbsent(key: string): boolean {
    const recent = this.#knownAt(key);
    return recent !== undefined && !mayContain(recent.block.filter, hashOf(key));
  }

  *keysIn(bounds: KeyBounds, reverse: boolean): Generator<string, undefined> {
    for (const keys of this.keyListsIn(bounds, reverse)) yield* keys;
  }

  /** Yields the verified keys within the bounds, as a new list for each block. */
  *keyListsIn(bounds: KeyBounds, reverse: boolean): Generator<string[], undefined> {
    const { lower, upper } = bounds;
    if (upper !== undefined && compareKeys(lower, upper) >= 0) return;
    for (let recent = reverse ? this.#recentBefore(upper) : this.#recentAt(lower); ;) {
      const keys = this.#keysWithin(recent, bounds);
      yield reverse ? keys.reverse() : keys;
      const edge = reverse ? recent.block.lower : recent.block.upper;
      if (edge === undefined || edge === lower || !isWithin(edge, bounds)) return;
      recent = reverse ? this.#recentBefore(edge) : this.#recentAt(edge);
    }
  }

  count(bounds: KeyBounds): number {
    if (bounds.upper !== undefined && compareKeys(bounds.lower, bounds.upper) >= 0) return 0;
    const first = this.#recentAt(bounds.lower);
    const last = this.#recentBefore(bounds.upper);
    const within = (recent: RecentBlock): number => this.#keysWithin(recent, bounds).length;
    if (first.block.lower === last.block.lower) return within(first);
    const ranks = (this.#ranks ??= this.#readRanks());
    const from = ranks.get(first.block.lower);
    const to = ranks.get(last.block.lower);
    if (from === undefined || to === undefined) throw damagedIndex();
    return within(first) + (to - from - first.block.keyCount) + within(last);
  }

  #recentAt(key: string): RecentBlock {
    return this.#knownAt(key) ?? this.#keep(this.at(key));
  }

  #knownAt(key: string): RecentBlock | undefined {
    const recent = this.#recent[firstWhere(this.#recent, ({ block }) => compareKeys(block.lower, key) > 0) - 1];
    return recent !== undefined && isWithin(key, recent.block) ? recent : undefined;
  }

  #recentBefore(upper: string | undefined): RecentBlock {
    const recent = this.#recent[(upper === undefined ? this.#recent.length : this.#placeOf(upper)) - 1];
    return recent !== undefined && isLastBelow(upper, recent.block) ? recent : this.#keep(this.before(upper));
  }

  #placeOf(lower: string): number {
    return firstWhere(this.#recent, ({ block }) => compareKeys(block.lower, lower) >= 0);
  }

  #keep(block: KeyBlock): RecentBlock {
    this.#makeRoom(BLOCK_BYTES + block.lower.length + (block.upper?.length ?? 0));
    const recent = { block };
    this.#recent.splice(this.#placeOf(block.lower), 0, recent);
    return recent;
  }

  #makeRoom(byteLength: number): void {
    this.#recentBytes += byteLength;
    if (this.#recentBytes <= RECENT_BYTES_MAX) return;
    this.#recent.length = 0;
    this.#recentBytes = byteLength;
  }

  #readRanks(): ReadonlyMap<string, number> {
    const ranks = new Map<string, number>();
    let next: string | undefined = "";
    let rank = 0;
    for (const row of this.#database.prepare<[], BlockRow>(`${SELECT} ORDER BY lower`).raw().iterate()) {
      const { lower, upper, keyCount } = this.#verified(row);
      if (lower !== next) throw damagedIndex();
      ranks.set(lower, rank);
      rank += keyCount;
      next = upper;
    }
    return ranks;
  }

  #keysWithin(recent: RecentBlock, { lower, upper }: KeyBounds): string[] {
    const keys = this.#keysOf(recent);
    const positionOf = (bound: string): number => firstWhere(keys, (key) => compareKeys(key, bound) >= 0);
    return keys.slice(positionOf(lower), upper === undefined ? keys.length : positionOf(upper));
  }

  #keysOf(recent: RecentBlock): readonly string[] {
    if (recent.keys !== undefined) return recent.keys;
    const { block } = recent;
    const text = this.#keys.get(block.lower, block.upper ?? ABOVE_ALL_KEYS) ?? "[]";
    const keys = JSON.parse(text) as string[];
    const keySum = keys.reduce((sum, key) => (sum + hashOf(key)) | 0, 0);
    if (keys.length !== block.keyCount || keySum !== block.keySum) throw damagedIndex();
    this.#makeRoom(text.length + KEY_BYTES * keys.length);
    // The keys are sorted here, because the sum of their hashes does not prove that SQLite returned them in order.
    recent.keys = keys.sort(compareKeys);
    return keys;
  }

  #verified(row: BlockRow | undefined): KeyBlock {
    if (row === undefined) throw damagedIndex();
    const [lower, upper, keyCount, keySum, revision, filter, crc] = row;
    const block = { lower, upper: upper ?? undefined, keyCount, keySum, filter: plainBytes(filter) };
    if (blockRow(block, revision)[6] !== crc || revision > this.#revision) throw damagedIndex();
    return block;
  }
}

export function blockRow({ lower, upper, keyCount, keySum, filter }: KeyBlock, revision: Revision): BlockRow {
  const cells = [lower, upper ?? null, keyCount, keySum, revision] as const;
  return [...cells, filter, crc32(filter, crc32(JSON.stringify(cells)))];
}

/** FNV-1a of the UTF-16 units, with its high bits mixed into the low ones. */
export function hashOf(key: unknown): number {
  if (typeof key !== "string") throw damagedIndex();
  let hash = 0x81_1c_9d_c5;
  for (let index = 0; index < key.length; index += 1) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01_00_01_93);
  return Math.imul(hash ^ (hash >>> 15), 0x2c_1b_3c_6d);
}

export function isWithin(key: string, { lower, upper }: KeyBounds): boolean {
  return compareKeys(lower, key) <= 0 && (upper === undefined || compareKeys(key, upper) < 0);
}

/** Whether the block covers the keys just below `upper`, or the end of the key space if `upper` is `undefined`. */
function isLastBelow(upper: string | undefined, block: KeyBounds): boolean {
  if (upper === undefined) return block.upper === undefined;
  return compareKeys(block.lower, upper) < 0 && (block.upper === undefined || compareKeys(upper, block.upper) <= 0);
}

export function damagedIndex(): DamagedEntryError {
  return new DamagedEntryError("the index of keys does not match its checksums");
}
