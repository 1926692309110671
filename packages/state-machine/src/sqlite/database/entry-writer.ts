import { crc32 } from "node:zlib";
import { compareKeys, type KeyDeadline, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import type { Database, Statement } from "better-sqlite3";
import { entryChecksum } from "./checksums.ts";
import { joinedColumns, readJoined, type Joined } from "./joined-columns.ts";
import {
  ABOVE_ALL_KEYS,
  blockRow,
  damagedIndex,
  hashOf,
  isWithin,
  KeyBlocks,
  type KeyBlock,
  type UpperBound,
} from "./key-blocks.ts";
import { addToFilter, emptyFilter, isCrowded, unionOf } from "./key-filter.ts";
import type { Cell } from "./statements.ts";

const COLUMNS = "create_revision, mod_revision, version, lease_id, crc32, value, ttl_ms, deadline_ms, key";
/** Rows are inserted this many at a time, because one call of the SQLite driver for each row takes a third longer. */
const ROWS_PER_INSERT = 32;
/** The usual number of keys in a block (see `key-blocks.ts`). It is small, because a scan verifies whole blocks. */
const BLOCK_KEYS = 64;
const BLOCK_KEYS_MIN = 16;
const BLOCK_KEYS_MAX = 96;

/** Returns the values to bind for an entry, in the order of `COLUMNS`. */
export function entryCells(entry: KeyValueEntry): Cell[] {
  const { createRevision, modRevision, version, leaseId = null, value, key, expiry } = entry;
  return [
    createRevision,
    modRevision,
    version,
    leaseId,
    entryChecksum(entry),
    value,
    expiry?.ttlMs ?? null,
    expiry?.deadlineMs ?? null,
    key,
  ];
}

/** Inserts new entries. Call it in a transaction, which must be rolled back after an error. */
export function insertEntries(database: Database, entries: Iterable<KeyValueEntry>): void {
  insertRows(database, entries, entryCells);
}

/** Inserts rows into the table `entries`. `cellsOf` gives the values of each row, in the order of `COLUMNS`. */
export function insertRows<Row>(database: Database, rows: Iterable<Row>, cellsOf: (row: Row) => Cell[]): void {
  // With `OR FAIL`, SQLite keeps no journal to undo the statement.
  const insert = (rowCount: number): Statement<Cell[]> =>
    database.prepare(
      `INSERT OR FAIL INTO entries (${COLUMNS}) VALUES ${"(?,?,?,?,?,?,?,?,?),".repeat(rowCount).slice(0, -1)}`,
    );
  let insertMany: Statement<Cell[]> | undefined;
  let cells: Cell[] = [];
  let rowCount = 0;
  for (const row of rows) {
    cells.push(...cellsOf(row));
    rowCount += 1;
    if (rowCount < ROWS_PER_INSERT) continue;
    (insertMany ??= insert(ROWS_PER_INSERT)).run(...cells);
    cells = [];
    rowCount = 0;
  }
  if (rowCount > 0) insert(rowCount).run(...cells);
}

type Totals = Pick<KeyBlock, "keyCount" | "keySum">;

/** A key that was added (1) or deleted (-1), or has only got another deadline (0). A key without one has `Infinity`. */
export interface BlockChange extends KeyDeadline {
  readonly sign: 1 | 0 | -1;
}

/**
 * Keeps the table `key_blocks`, with its checksums over ranges of keys, in step with the table `entries`. Use it in the
 * transaction that changes the keys.
 */
export class KeyBlockWriter {
  readonly #revision: Revision;
  readonly #blocks: KeyBlocks;
  readonly #saveBlock: Statement<Cell[]>;
  readonly #deleteBlock: Statement<[string]>;
  readonly #saveDeadlines: Statement<Cell[]>;
  readonly #deleteDeadlines: Statement<[string]>;
  readonly #keys: Statement<Cell[], Joined>;
  readonly #keyCount: Statement<[string, UpperBound], number>;

  /** The transaction must have stored its applied position already. */
  constructor(database: Database) {
    this.#revision = database.prepare<[], Revision>("SELECT revision FROM applied").pluck().get() ?? 0;
    this.#blocks = new KeyBlocks(database, this.#revision);
    this.#saveBlock = database.prepare("INSERT OR REPLACE INTO key_blocks VALUES (?,?,?,?,?,?,?,?,?,?)");
    this.#deleteBlock = database.prepare("DELETE FROM key_blocks WHERE lower = ?");
    this.#saveDeadlines = database.prepare("INSERT OR REPLACE INTO block_deadlines VALUES (?, ?)");
    this.#deleteDeadlines = database.prepare("DELETE FROM block_deadlines WHERE lower = ?");
    this.#keyCount = database.prepare<[], number>("SELECT count(*) FROM entries WHERE key >= ? AND key < ?").pluck();
    // With a plain parameter in a limit, SQLite compiles the statement again for each call.
    const keys = "SELECT key FROM entries WHERE key >= ? AND key < ? ORDER BY key LIMIT ? + 0";
    this.#keys = database.prepare<Cell[], Joined>(`SELECT ${joinedColumns(["key"])} FROM (${keys})`).raw();
  }

  /** Updates the blocks after these changes of the table, which must be in key order. */
  update(changes: readonly BlockChange[]): void {
    for (const lower of Array.from(this.#count(changes))) {
      let block = this.#blocks.at(lower);
      if (block.keyCount < BLOCK_KEYS_MIN && block.lower !== "") block = this.#joinWithPrevious(block);
      if (block.keyCount <= BLOCK_KEYS_MAX && !isCrowded(block.filter)) continue;
      const found = this.divide(block, this.#deadlinesOf(block));
      if (found.keyCount !== block.keyCount || found.keySum !== block.keySum) throw damagedIndex();
    }
  }

  /**
   * Divides the table's keys in a range into blocks, and saves them. Returns the count and the hash sum of those keys.
   */
  divide({ lower, upper, keyCount }: KeyBounds & Pick<KeyBlock, "keyCount">, deadlines?: Float64Array): Totals {
    const keysMax = keyCount > 0 ? Math.ceil(keyCount / Math.ceil(keyCount / BLOCK_KEYS)) : BLOCK_KEYS;
    const totals = { keyCount: 0, keySum: 0 };
    for (let start: string | undefined = lower; start !== undefined;) {
      const [[keys]] = readJoined(this.#keys, start, upper ?? ABOVE_ALL_KEYS, keysMax + 1) as [[unknown[]], Uint8Array];
      const next: unknown = keys.length > keysMax ? keys.pop() : undefined;
      if (next !== undefined && (typeof next !== "string" || compareKeys(start, next) >= 0)) throw damagedIndex();
      const block = { lower: start, upper: next ?? upper, keyCount: keys.length, keySum: 0, filter: emptyFilter() };
      for (const key of keys) {
        const hash = hashOf(key);
        block.keySum = (block.keySum + hash) | 0;
        addToFilter(block.filter, hash);
      }
      this.#save(block, deadlines?.subarray(totals.keyCount, totals.keyCount + keys.length));
      totals.keyCount += block.keyCount;
      totals.keySum = (totals.keySum + block.keySum) | 0;
      start = next;
    }
    return totals;
  }

  /**
   * Applies the changes to their blocks. Yields the lower bound of each block that has become too small or too large, or
   * needs a new Bloom filter.
   */
  *#count(changes: readonly BlockChange[]): Generator<string> {
    for (let next = 0; next < changes.length;) {
      const first = next;
      const block = this.#blocks.at((changes[next] as BlockChange).key);
      let { keyCount, keySum } = block;
      let hasDeadlines = block.floorMs < Infinity;
      for (let change = changes[next]; change !== undefined && isWithin(change.key, block); change = changes[next]) {
        const hash = hashOf(change.key);
        keyCount += change.sign;
        keySum = (keySum + change.sign * hash) | 0;
        if (change.sign === 1) addToFilter(block.filter, hash);
        hasDeadlines ||= change.deadlineMs < Infinity;
        next += 1;
      }
      const deadlines = hasDeadlines ? this.#changedDeadlines(block, changes.slice(first, next), keyCount) : undefined;
      this.#save({ ...block, keyCount, keySum }, deadlines);
      if (keyCount < BLOCK_KEYS_MIN || keyCount > BLOCK_KEYS_MAX || isCrowded(block.filter)) yield block.lower;
    }
  }

  #joinWithPrevious(block: KeyBlock): KeyBlock {
    const previous = this.#blocks.before(block.lower);
    const totals = { keyCount: previous.keyCount + block.keyCount, keySum: (previous.keySum + block.keySum) | 0 };
    const deadlines = Float64Array.from([...this.#blocks.deadlinesOf(previous), ...this.#blocks.deadlinesOf(block)]);
    this.#deleteBlock.run(block.lower);
    this.#deleteDeadlines.run(block.lower);
    const filter = unionOf(previous.filter, block.filter);
    return this.#save({ lower: previous.lower, upper: block.upper, ...totals, filter }, deadlines);
  }

  /**
   * Returns the deadlines of a block's keys after the changes. It finds the place of each change by counting the unchanged keys
   * before it, which is several times as fast as reading them.
   * @param keyCount how many keys the block has after the changes
   */
  #changedDeadlines(block: KeyBlock, changes: readonly BlockChange[], keyCount: number): Float64Array {
    const before = this.#blocks.deadlinesOf(block);
    const hasUnchanged = changes.filter(({ sign }) => sign >= 0).length < keyCount;
    const deadlines: number[] = [];
    let old = 0;
    let previous: BlockChange | undefined;
    for (const change of [...changes, undefined]) {
      if (hasUnchanged) {
        const count =
          this.#keyCount.get(previous?.key ?? block.lower, change?.key ?? block.upper ?? ABOVE_ALL_KEYS) ?? 0;
        const end = old + count - Number(previous !== undefined && previous.sign >= 0);
        while (old < end) deadlines.push(before[old++] as number);
      }
      if (change !== undefined && change.sign >= 0) deadlines.push(change.deadlineMs);
      if (change !== undefined && change.sign <= 0) old += 1;
      previous = change;
    }
    if (deadlines.length !== keyCount) throw damagedIndex();
    return new Float64Array(deadlines);
  }

  #deadlinesOf(block: KeyBlock): Float64Array | undefined {
    return block.floorMs === Infinity ? undefined : this.#blocks.deadlinesOf(block);
  }

  /** @param deadlines may be left out if no key of the block has or had one */
  #save(outline: Omit<KeyBlock, "floorMs" | "deadlinesCrc">, deadlines: Float64Array | undefined): KeyBlock {
    const block = { ...outline, floorMs: Infinity, deadlinesCrc: 0 };
    if (deadlines !== undefined) {
      for (const deadlineMs of deadlines) block.floorMs = Math.min(block.floorMs, deadlineMs);
      const bytes = new Uint8Array(deadlines.buffer, deadlines.byteOffset, deadlines.byteLength);
      block.deadlinesCrc = crc32(bytes);
      if (block.floorMs < Infinity) this.#saveDeadlines.run(block.lower, bytes);
      else this.#deleteDeadlines.run(block.lower);
    }
    this.#saveBlock.run(...blockRow(block, this.#revision));
    return block;
  }
}
