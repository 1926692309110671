/**
 * This module proves which keys the state file has. With a flipped bit in a B-tree, SQLite reports a key as absent, or
 * leaves it out of a scan, and the checksums of rows cannot show that. So the keys are divided into "blocks" of about
 * 64 neighbouring keys. The table `key_blocks` has a row for each block: its range, the number of its keys, the sum of
 * their hashes and a Bloom filter. A read compares the keys that SQLite finds with that row. A flush updates the row by
 * the keys that it adds and deletes, never by what it reads, so damage stays visible.
 *
 * The row also has the earliest deadline of its keys, and the table `block_deadlines` has all of them. So counts and scans leave
 * out expired keys without reading their rows. That table is separate, because every write of a new key reads a block.
 */
import { Buffer } from "node:buffer";
import { isUint8Array } from "node:util/types";
import { crc32 } from "node:zlib";
import { compareKeys, type Revision } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import { NEVER } from "@aspenjs/kv-rules/internal";
import { firstWhere } from "@aspenjs/runtime/internal";
import type { Database, Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { BlockCounts, countCheck } from "./block-counts.ts";
import { plainBytes } from "./checksums.ts";
import { mayContain } from "./key-filter.ts";

export type UpperBound = string | Buffer;

/** SQLite orders every blob after every text, so an empty blob is an upper bound above all keys. */
export const ABOVE_ALL_KEYS: UpperBound = Buffer.alloc(0);

export interface KeyBlock extends KeyBounds {
  readonly keyCount: number;
  readonly keySum: number;
  readonly filter: Uint8Array;
  /** The earliest deadline of the block's keys, or `Infinity` if none has one. */
  readonly floorMs: number;
  /** The checksum of its row in `block_deadlines`, which it has unless `floorMs` is `Infinity`. */
  readonly deadlinesCrc: number;
}

/** A row of the table `key_blocks`. A file of state format 6 lacks the last three columns. */
export type BlockRow = [
  lower: string,
  upper: string | null,
  keyCount: number,
  keySum: number,
  revision: Revision,
  filter: Uint8Array,
  crc: number,
  floorMs?: number | null,
  deadlinesCrc?: number | null,
  countCheck?: number,
];

interface RecentBlock {
  readonly block: KeyBlock;
  keys?: readonly string[];
  deadlines?: Float64Array;
}

/** The size of the cache of verified blocks. Reading a block's keys again takes as long as all the rest of a scan. */
const RECENT_BYTES_MAX = 4 * 1_048_576;
/** About what a block and a key take in memory, besides their text. */
const BLOCK_BYTES = 1_024;
const KEY_BYTES = 32;

export class KeyBlocks {
  readonly #database: Database;
  readonly #revision: Revision;
  readonly #at: Statement<[string], BlockRow>;
  readonly #before: Statement<[UpperBound], BlockRow>;
  readonly #keys: Statement<[string, UpperBound], string>;
  #deadlines: Statement<[string]> | undefined;
  /**
   * The cache of blocks, in key order. `at` and `before` bypass it, because a flush calls them while it changes blocks.
   */
  readonly #recent: RecentBlock[] = [];
  #recentBytes = 0;
  #counts: BlockCounts | undefined;

  /** @param revision the revision that the file has. A block with a later one counts as damaged. */
  constructor(database: Database, revision: Revision) {
    this.#database = database;
    this.#revision = revision;
    const last = (test: string) => `SELECT * FROM key_blocks WHERE lower ${test} ? ORDER BY lower DESC LIMIT 1`;
    this.#at = database.prepare<[], BlockRow>(last("<=")).raw();
    this.#before = database.prepare<[], BlockRow>(last("<")).raw();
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

  /** Yields the verified keys within the bounds, without expired ones, as a new list for each block. */
  *keyListsIn(bounds: KeyBounds, reverse: boolean, expiredByMs: number = NEVER): Generator<string[], undefined> {
    const { lower, upper } = bounds;
    if (upper !== undefined && compareKeys(lower, upper) >= 0) return;
    for (let recent = reverse ? this.#recentBefore(upper) : this.#recentAt(lower); ;) {
      const keys = this.#keysWithin(recent, bounds, expiredByMs);
      yield reverse ? keys.reverse() : keys;
      const edge = reverse ? recent.block.lower : recent.block.upper;
      if (edge === undefined || edge === lower || !isWithin(edge, bounds)) return;
      recent = reverse ? this.#recentBefore(edge) : this.#recentAt(edge);
    }
  }

  count(bounds: KeyBounds, expiredByMs: number = NEVER): number {
    if (bounds.upper !== undefined && compareKeys(bounds.lower, bounds.upper) >= 0) return 0;
    const first = this.#recentAt(bounds.lower);
    const last = this.#recentBefore(bounds.upper);
    const within = (recent: RecentBlock): number => this.#keysWithin(recent, bounds, expiredByMs).length;
    if (first.block.lower === last.block.lower) return within(first);
    if (first.block.upper === undefined) throw damagedIndex();
    this.#counts ??= new BlockCounts(this.#database, this.#revision);
    return within(first) + this.#counts.between(first.block.upper, last.block.lower, expiredByMs) + within(last);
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

  #keysWithin(recent: RecentBlock, { lower, upper }: KeyBounds, expiredByMs: number): string[] {
    const deadlines = recent.block.floorMs > expiredByMs ? undefined : this.#deadlinesOf(recent);
    if (deadlines?.every((deadlineMs) => deadlineMs <= expiredByMs) === true) return [];
    const keys = this.#keysOf(recent);
    const positionOf = (bound: string): number => firstWhere(keys, (key) => compareKeys(key, bound) >= 0);
    const start = positionOf(lower);
    const within = keys.slice(start, upper === undefined ? keys.length : positionOf(upper));
    return deadlines === undefined ? within : within.filter((_, at) => (deadlines[start + at] as number) > expiredByMs);
  }

  #keysOf(recent: RecentBlock): readonly string[] {
    if (recent.keys !== undefined) return recent.keys;
    const keys = this.#readKeys(recent.block);
    this.#makeRoom(keys.reduce((sum, key) => sum + KEY_BYTES + key.length, 0));
    return (recent.keys = keys);
  }

  #deadlinesOf(recent: RecentBlock): Float64Array {
    if (recent.deadlines !== undefined) return recent.deadlines;
    this.#makeRoom(Float64Array.BYTES_PER_ELEMENT * recent.block.keyCount);
    return (recent.deadlines = this.deadlinesOf(recent.block));
  }

  /** Reads and verifies the deadline of each key of a block, in key order, with `Infinity` for none. */
  deadlinesOf({ lower, keyCount, floorMs, deadlinesCrc }: KeyBlock): Float64Array {
    if (floorMs === Infinity) return new Float64Array(keyCount).fill(Infinity);
    this.#deadlines ??= this.#database.prepare("SELECT content FROM block_deadlines WHERE lower = ?").pluck();
    const bytes = this.#deadlines.get(lower);
    if (!isUint8Array(bytes) || crc32(bytes) !== deadlinesCrc) throw damagedIndex();
    // The bytes are copied, because they may not be aligned.
    return new Float64Array(new Uint8Array(bytes).buffer);
  }

  /** Reads the keys in a block's range, in order, and verifies them by its count and sum. */
  #readKeys(block: KeyBlock): readonly string[] {
    const keys = JSON.parse(this.#keys.get(block.lower, block.upper ?? ABOVE_ALL_KEYS) ?? "[]") as string[];
    const keySum = keys.reduce((sum, key) => (sum + hashOf(key)) | 0, 0);
    if (keys.length !== block.keyCount || keySum !== block.keySum) throw damagedIndex();
    // The keys are sorted here, because the sum of their hashes does not prove that SQLite returned them in order.
    return keys.sort(compareKeys);
  }

  #verified(row: BlockRow | undefined): KeyBlock {
    const block = row && blockIn(row);
    if (block === undefined || (row as BlockRow)[4] > this.#revision) throw damagedIndex();
    return block;
  }
}

/** Decodes a row of `key_blocks`. Returns `undefined` if the row does not match its checksum. */
export function blockIn(row: BlockRow): KeyBlock | undefined {
  const [lower, upper, keyCount, keySum, revision, filter, crc, floorMs, deadlinesCrc, check] = row;
  if (typeof lower !== "string" || typeof (upper ?? "") !== "string") return undefined;
  const block = {
    lower,
    upper: upper ?? undefined,
    keyCount,
    keySum,
    filter: plainBytes(filter),
    floorMs: floorMs ?? Infinity,
    deadlinesCrc: deadlinesCrc ?? 0,
  };
  const expected = blockRow(block, revision);
  return expected[6] === crc && (check === undefined || expected[9] === check) ? block : undefined;
}

export function blockRow(block: KeyBlock, revision: Revision): Required<BlockRow> {
  const { lower, upper, keyCount, keySum, filter, floorMs, deadlinesCrc } = block;
  const cells = [lower, upper ?? null, keyCount, keySum, revision] as const;
  const added = floorMs === Infinity ? ([null, null] as const) : ([floorMs, deadlinesCrc] as const);
  // A block without deadlines has the same checksum as in format 6.
  const crc = crc32(filter, crc32(JSON.stringify(floorMs === Infinity ? cells : [...cells, ...added])));
  return [...cells, filter, crc, ...added, countCheck(lower, upper, keyCount, floorMs)];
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
