/**
 * Counts the keys of whole blocks (see `key-blocks.ts`). SQLite adds up their rows, which is much faster than verifying
 * each row's checksum. To find damage, each row has a `count_check`, and their sum over neighbouring rows depends only on
 * the outer bounds. So a row that is damaged, missing or repeated changes that sum.
 */
import { crc32 } from "node:zlib";
import { compareKeys, type Revision } from "@aspenjs/kv";
import type { Database, Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { PRIME } from "./checksums.ts";
import { readJoined, type Joined } from "./joined-columns.ts";

/** The number of live keys in neighbouring blocks, which holds from one log time until another. */
interface Part {
  count: number;
  sinceMs: number;
  untilMs: number;
}

type Sums = [keyCount: number, check: number, revision: Revision, untilMs: number | null];
type Columns = [Sums, keyCounts: number[], checksums: number[]];

/** Parts end at the same blocks for every range, about every 256th, so that the counts of overlapping ranges share them. */
const END_SQL = "SELECT lower FROM key_blocks WHERE lower > ? AND lower < ? AND crc32 % 256 = 0 ORDER BY lower LIMIT 1";
const IF_DUE = "FILTER (WHERE floor_ms <= @time)";
const PART_SQL =
  `SELECT json_array(json_array(total(key_count), total(count_check - key_count - ifnull(floor_ms, 0) % ${PRIME}), ` +
  "max(revision), min(floor_ms) FILTER (WHERE floor_ms > @time)), " +
  `json_group_array(key_count) ${IF_DUE}, json_group_array(deadlines_crc32) ${IF_DUE}), ` +
  `CAST(group_concat((SELECT content FROM block_deadlines WHERE lower = b.lower), '') ${IF_DUE} AS BLOB) ` +
  "FROM key_blocks AS b WHERE lower >= @lower AND lower < @upper";
const CACHED_MAX = 8_192;

export function countCheck(lower: string, upper: string | undefined, keyCount: number, floorMs: number): number {
  return crc32(lower) - crc32(upper ?? "") + keyCount + (floorMs === Infinity ? 0 : floorMs % PRIME);
}

/** Caches the count of each part, because one transaction may count 1,000 ranges. The file must not change while it is used. */
export class BlockCounts {
  readonly #revision: Revision;
  readonly #end: Statement<[string, string], string>;
  readonly #part: Statement<[object], Joined>;
  /** For the lower bound of a part, its upper bound. */
  readonly #ends = new Map<string, string>();
  readonly #parts = new Map<string, Part>();

  constructor(database: Database, revision: Revision) {
    this.#revision = revision;
    this.#end = database.prepare<[string, string], string>(END_SQL).pluck();
    this.#part = database.prepare<[object], Joined>(PART_SQL).raw();
  }

  /** Counts the keys between the lower bounds of two blocks, without expired ones. @throws DamagedEntryError */
  between(lower: string, upper: string, expiredByMs: number): number {
    if (this.#parts.size > CACHED_MAX) for (const cache of [this.#ends, this.#parts]) cache.clear();
    let count = 0;
    for (let start = lower; start !== upper;) {
      const end = this.#endOf(start, upper);
      const name = `${start.length} ${start}${end}`;
      let part = this.#parts.get(name);
      if (part === undefined || expiredByMs < part.sinceMs || expiredByMs >= part.untilMs) {
        this.#parts.set(name, (part = this.#read(start, end, expiredByMs)));
      }
      count += part.count;
      start = end;
    }
    return count;
  }

  #endOf(start: string, upper: string): string {
    const end = this.#ends.get(start) ?? this.#end.get(start, upper) ?? upper;
    if (typeof end !== "string" || compareKeys(start, end) >= 0) throw damagedCounts();
    if (compareKeys(end, upper) >= 0) return upper;
    this.#ends.set(start, end);
    return end;
  }

  #read(lower: string, upper: string, time: number): Part {
    const [columns, bytes] = readJoined(this.#part, { lower, upper, time });
    const [[count, check, revision, untilMs], keyCounts, checksums] = columns as Columns;
    if (check !== countCheck(lower, upper, 0, Infinity) || revision > this.#revision) throw damagedCounts();
    const part = { count, sinceMs: -Infinity, untilMs: untilMs ?? Infinity };
    let offset = 0;
    for (const [at, keyCount] of keyCounts.entries()) {
      const own = bytes.subarray(offset, (offset += Float64Array.BYTES_PER_ELEMENT * keyCount));
      if (crc32(own) !== checksums[at]) throw damagedCounts();
    }
    // The bytes are copied, because they may not be aligned.
    for (const deadlineMs of new Float64Array(bytes.slice(0, offset).buffer)) {
      if (deadlineMs > time) part.untilMs = Math.min(part.untilMs, deadlineMs);
      else {
        part.count -= 1;
        part.sinceMs = Math.max(part.sinceMs, deadlineMs);
      }
    }
    return part;
  }
}

function damagedCounts(): DamagedEntryError {
  return new DamagedEntryError("the counts of keys do not match their checksums");
}
