import { compareKeys, type KeyDeadline, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import type { Database, Statement } from "better-sqlite3";
import { entryChecksum } from "./checksums.ts";
import { joinedColumns, readJoined, type Joined } from "./joined-columns.ts";
import { ABOVE_ALL_KEYS, blockRow, damagedIndex, hashOf, isWithin, KeyBlocks, type KeyBlock } from "./key-blocks.ts";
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
  readonly #save: Statement<Cell[]>;
  readonly #delete: Statement<[string]>;
  readonly #keys: Statement<Cell[], Joined>;

  /** The transaction must have stored its applied position already. */
  constructor(database: Database) {
    this.#revision = database.prepare<[], Revision>("SELECT revision FROM applied").pluck().get() ?? 0;
    this.#blocks = new KeyBlocks(database, this.#revision);
    this.#save = database.prepare("INSERT OR REPLACE INTO key_blocks VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
    this.#delete = database.prepare("DELETE FROM key_blocks WHERE lower = ?");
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
      const found = this.divide(block);
      if (found.keyCount !== block.keyCount || found.keySum !== block.keySum) throw damagedIndex();
    }
  }

  /**
   * Divides the table's keys in a range into blocks, and saves them. Returns the count and the hash sum of those keys.
   */
  divide({
    lower,
    upper,
    keyCount,
    deadlines,
  }: Omit<KeyBlock, "keySum" | "filter">): Pick<KeyBlock, "keyCount" | "keySum"> {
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
      const own = deadlines?.subarray(totals.keyCount, totals.keyCount + keys.length);
      this.#save.run(...blockRow({ ...block, deadlines: own }, this.#revision));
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
      let hasDeadlines = block.deadlines !== undefined;
      for (let change = changes[next]; change !== undefined && isWithin(change.key, block); change = changes[next]) {
        const hash = hashOf(change.key);
        keyCount += change.sign;
        keySum = (keySum + change.sign * hash) | 0;
        if (change.sign === 1) addToFilter(block.filter, hash);
        hasDeadlines ||= change.deadlineMs < Infinity;
        next += 1;
      }
      const counted = { ...block, keyCount, keySum };
      const deadlines = hasDeadlines
        ? changedDeadlines(block.deadlines, changes.slice(first, next), this.#blocks.keysOf(counted))
        : undefined;
      this.#save.run(...blockRow({ ...counted, deadlines }, this.#revision));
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

/** Returns the deadlines of a block's keys, given those that it had before the changes. */
function changedDeadlines(
  before: Float64Array | undefined,
  changes: readonly BlockChange[],
  keys: readonly string[],
): Float64Array {
  const deadlines = new Float64Array(keys.length);
  for (let at = 0, old = 0, next = 0; at < keys.length;) {
    const key = keys[at] as string;
    const change = changes[next];
    const isDeleted = change?.sign === -1 && compareKeys(change.key, key) < 0;
    const isChanged = change?.key === key;
    if (!isDeleted) deadlines[at++] = isChanged ? change.deadlineMs : (before?.[old] ?? Infinity);
    if (!isChanged || change.sign === 0) old += 1;
    if (isChanged || isDeleted) next += 1;
  }
  return deadlines;
}

function joined(block: KeyBlock, next: KeyBlock): KeyBlock {
  const totals = { keyCount: block.keyCount + next.keyCount, keySum: (block.keySum + next.keySum) | 0 };
  const deadlines = new Float64Array(totals.keyCount).fill(Infinity);
  deadlines.set(block.deadlines ?? []);
  deadlines.set(next.deadlines ?? [], block.keyCount);
  return { lower: block.lower, upper: next.upper, ...totals, filter: unionOf(block.filter, next.filter), deadlines };
}
