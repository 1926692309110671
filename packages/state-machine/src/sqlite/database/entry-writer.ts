import { compareKeys, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import type { Database, Statement } from "better-sqlite3";
import { entryChecksum } from "./checksums.ts";
import { joinedColumns, readJoined, type Joined } from "./joined-columns.ts";
import { ABOVE_ALL_KEYS, blockRow, damagedIndex, hashOf, isWithin, KeyBlocks, type KeyBlock } from "./key-blocks.ts";
import { addToFilter, emptyFilter, isCrowded, unionOf } from "./key-filter.ts";
import type { Cell } from "./statements.ts";

const COLUMNS = "create_revision, mod_revision, version, lease_id, crc32, value, key";
/** Rows are inserted this many at a time, because one call of the SQLite driver for each row takes a third longer. */
const ROWS_PER_INSERT = 32;
/** The usual number of keys in a block (see `key-blocks.ts`). It is small, because a scan verifies whole blocks. */
const BLOCK_KEYS = 64;
const BLOCK_KEYS_MIN = 16;
const BLOCK_KEYS_MAX = 96;

/** Returns the values to bind for an entry, in the order of `COLUMNS`. */
export function entryCells(entry: KeyValueEntry): Cell[] {
  const { createRevision, modRevision, version, leaseId = null, value, key } = entry;
  return [createRevision, modRevision, version, leaseId, entryChecksum(entry), value, key];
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
      `INSERT OR FAIL INTO entries (${COLUMNS}) VALUES ${"(?,?,?,?,?,?,?),".repeat(rowCount).slice(0, -1)}`,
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

/**
 * Keeps the table `key_blocks`, with its checksums over ranges of keys, in step with the table `entries`. Use it in the
 * transaction that changes the keys.
 */
export class KeyBlockWriter {
  readonly #revision: Revision;
  readonly #blocks: KeyBlocks;
  readonly #save: Statement<Cell[]>;
  readonly #delete: Statement<[string]>;
  readonly #keys: Statement<Cell[], Joined>;

  /** The transaction must have stored its applied position already. */
  constructor(database: Database) {
    this.#revision = database.prepare<[], Revision>("SELECT revision FROM applied").pluck().get() ?? 0;
    this.#blocks = new KeyBlocks(database, this.#revision);
    this.#save = database.prepare("INSERT OR REPLACE INTO key_blocks VALUES (?, ?, ?, ?, ?, ?, ?)");
    this.#delete = database.prepare("DELETE FROM key_blocks WHERE lower = ?");
    // With a plain parameter in a limit, SQLite compiles the statement again for each call.
    const keys = "SELECT key FROM entries WHERE key >= ? AND key < ? ORDER BY key LIMIT ? + 0";
    this.#keys = database.prepare<Cell[], Joined>(`SELECT ${joinedColumns(["key"])} FROM (${keys})`).raw();
  }

  /** Updates the blocks after these keys were added to and deleted from the table. It is fastest with sorted keys. */
  update(added: readonly string[], deleted: readonly string[]): void {
    for (const lower of [...this.#count(added, 1), ...this.#count(deleted, -1)]) {
      let block = this.#blocks.at(lower);
      if (block.keyCount < BLOCK_KEYS_MIN && block.lower !== "") block = this.#joinWithPrevious(block);
      if (block.keyCount <= BLOCK_KEYS_MAX && !isCrowded(block.filter)) continue;
      const found = this.divide(block, block.keyCount);
      if (found.keyCount !== block.keyCount || found.keySum !== block.keySum) throw damagedIndex();
    }
  }

  /**
   * Divides the table's keys in a range into blocks, and saves them. Returns the count and the hash sum of those keys.
   */
  divide({ lower, upper }: KeyBounds, keyCount: number): Pick<KeyBlock, "keyCount" | "keySum"> {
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
      this.#save.run(...blockRow(block, this.#revision));
      totals.keyCount += block.keyCount;
      totals.keySum = (totals.keySum + block.keySum) | 0;
      start = next;
    }
    return totals;
  }

  /**
   * Adds the keys to the totals of their blocks, or subtracts them if `sign` is -1. Yields the lower bound of each
   * block that has become too small or too large, or needs a new Bloom filter.
   */
  *#count(keys: readonly string[], sign: 1 | -1): Generator<string> {
    for (let next = 0; next < keys.length;) {
      const first = next;
      const block = this.#blocks.at(keys[next] as string);
      let sum = 0;
      for (; next < keys.length && isWithin(keys[next] as string, block); next += 1) {
        const hash = hashOf(keys[next]);
        sum = (sum + hash) | 0;
        if (sign === 1) addToFilter(block.filter, hash);
      }
      const keyCount = block.keyCount + sign * (next - first);
      this.#save.run(...blockRow({ ...block, keyCount, keySum: (block.keySum + sign * sum) | 0 }, this.#revision));
      if (keyCount < BLOCK_KEYS_MIN || keyCount > BLOCK_KEYS_MAX || isCrowded(block.filter)) yield block.lower;
    }
  }

  #joinWithPrevious(block: KeyBlock): KeyBlock {
    const both = joined(this.#blocks.before(block.lower), block);
    this.#delete.run(block.lower);
    this.#save.run(...blockRow(both, this.#revision));
    return both;
  }
}

function joined({ lower, keyCount, keySum, filter }: KeyBlock, next: KeyBlock): KeyBlock {
  const totals = { keyCount: keyCount + next.keyCount, keySum: (keySum + next.keySum) | 0 };
  return { lower, upper: next.upper, ...totals, filter: unionOf(filter, next.filter) };
}
